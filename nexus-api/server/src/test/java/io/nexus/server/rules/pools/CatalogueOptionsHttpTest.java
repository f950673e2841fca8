package io.nexus.server.rules.pools;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture.Answer;
import org.junit.jupiter.api.Test;

/** PPP pools, RADIUS attributes and login policies, over HTTP. */
final class CatalogueOptionsHttpTest extends CatalogueHttpTestBase {
    private static final String DELEGATED = "'radius_attribute':'Delegated-IPv6-Prefix'";

    @Test
    void allAddresses_withholdsNothing_andAcceptsAGatewayOutside() {
        assertThat(create("one", "'cidr':'10.0.0.1/32'").body()).contains("all_addresses");
        assertThat(create("one", "'cidr':'10.0.0.1/32','gateway':'192.0.2.1'").body())
                .contains("all_addresses");
        create("one", "'cidr':'10.0.0.1/32','gateway':'192.0.2.1','all_addresses':true");
        assertThat(nexus.allocate("s", "one").text("ip")).isEqualTo("10.0.0.1");
        assertThat(create("two", "'cidr':'10.0.0.2/31','all_addresses':true").text("size"))
                .isEqualTo("2");
        assertThat(create("six", "'cidr':'2001:db8::/126','prefix':128,'all_addresses':true")
                        .text("size"))
                .isEqualTo("4");
        assertThat(update("two", "'gateway':'2001:db8::1'").body()).contains("address family");
    }

    @Test
    void allAddresses_canBeSwitched_unlessASubscriberHasTheImpliedGateway() {
        assertThat(create("p", "'cidr':'10.0.0.0/29'").text("size")).isEqualTo("5");
        assertThat(update("p", "'all_addresses':true").text("size")).isEqualTo("8");
        assertThat(update("p", "'ttl':60").text("size")).isEqualTo("8");
        nexus.allocate("s", "p", "\"ip\":\"10.0.0.1\"");
        assertThat(update("p", "'all_addresses':false").text("reason")).isEqualTo("ADDRESS_TAKEN");
        nexus.delete("/api/v1/allocations/s");
        assertThat(update("p", "'all_addresses':false,'gateway':'10.0.0.6'").text("size"))
                .isEqualTo("5");
    }

    @Test
    void radiusAttribute_mustFitThePool_andSurvivesOtherUpdates() {
        assertThat(create("x", "'cidr':'10.0.0.0/24'," + DELEGATED).body())
                .contains("cannot be used with an IPv4 pool");
        assertThat(create("x", "'cidr':'2001:db8::/120','prefix':128," + DELEGATED)
                        .body())
                .contains("single addresses");
        assertThat(create("x", "'cidr':'2001:db8::/48','prefix':64,'radius_attribute':'Framed-IPv6-Address'")
                        .body())
                .contains("/64 prefixes");
        assertThat(create("x", "'cidr':'10.0.0.0/24','radius_attribute':'Class'")
                        .body())
                .contains("is not one of");

        create("p", "'cidr':'2001:db8::/48','prefix':64,'radius_attribute':'delegated-ipv6-prefix'");
        assertThat(update("p", "'ttl':60").text("radius_attribute")).isEqualTo("Delegated-IPv6-Prefix");
        assertThat(update("p", "'radius_attribute':''").json().has("radius_attribute"))
                .isFalse();
    }

    @Test
    void poolsOfAGroup_agreeOnTheRadiusAttribute() {
        create("named", "'cidr':'2001:db8:1::/48','prefix':64," + DELEGATED);
        create("link", "'cidr':'2001:db8:2::/48','prefix':64");
        create("pd", "'cidr':'2001:db8:3::/48','prefix':56");
        assertThat(send("POST", "groups", "{'id':'g','pools':['link','named']}").body())
                .contains("must agree");
        assertThat(send("POST", "groups", "{'id':'g','pools':['pd','named']}").status())
                .isEqualTo(201);
        assertThat(send("PUT", "groups/g", "{'pools':['pd','named','link']}").body())
                .contains("must agree");
        assertThat(update("pd", "'radius_attribute':'Framed-IPv6-Prefix'").body())
                .contains("must agree", "group 'g'");
        assertThat(send("POST", "groups", "{'id':'defaults','pools':['pd','link']}")
                        .status())
                .isEqualTo(201);
    }

    private String putIsp(String fields) {
        Answer isp = send("PUT", "isps/acme", "{" + fields + "}");
        return isp.text("second_line") + " " + isp.text("partial_login");
    }

    @Test
    void loginPolicies_areKeptByAWriteThatOmitsThem() {
        assertThat(putIsp("")).isEqualTo("allow reject");
        assertThat(putIsp("'second_line':'reject','partial_login':'admit','radius_attributes':{'Class':'x'}"))
                .isEqualTo("reject admit");
        assertThat(putIsp("'name':'Acme'")).isEqualTo("reject admit");
        assertThat(putIsp("'second_line':'allow'")).isEqualTo("allow admit");
        assertThat(nexus.get("/api/v1/isps/acme").text("partial_login")).isEqualTo("admit");
        assertThat(send("PUT", "isps/acme", "{'second_line':'admit'}").body()).contains("must be allow or reject");
    }
}
