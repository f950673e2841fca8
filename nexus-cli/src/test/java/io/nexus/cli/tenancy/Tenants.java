package io.nexus.cli.tenancy;

import static io.nexus.cli.tenancy.SecuredNode.OPERATOR;

import java.util.List;

/**
 * The tenants of one round, as the operator sets them up. Tenant B is {@code blue}. Tenant A has one identity for each kind
 * of limit: {@code green} has pools, {@code amber} an address space, and {@code red} an ISP.
 *
 * <p>Rounds share the nodes, so each has its own names and addresses. In the texts of this package, {@code #} stands for
 * the round's number: {@code blue#} has {@code 10.#.0.0/26}.
 */
record Tenants(int round) {
    static final int MAX_ROUNDS = 250;

    /** The prefixes that hold B's pools, including those that B gets during the round. */
    static final List<String> B_PREFIXES = List.of("10.#.0.0/22", "2001:db8:#::/49");

    /** The identity whose address space is a VRF, in which it may use any address. */
    static final String AMBER = "amber#";

    static final String GREEN = "green#";
    static final String RED = "red#";

    /** The operator's RADIUS server, which serves all tenants. */
    static final String SHARED_RADIUS = "radius#";

    /** Replaces {@code #} with the round's number. */
    String expand(String text) {
        return text.replace("#", Integer.toString(round));
    }

    Call call(String credential, String target, String body) {
        return Call.of(expand(credential), expand(target), expand(body));
    }

    /** Creates the pools, ISPs and credentials. Each tenant has the credentials NAME-provisioner and NAME-bng. */
    void create(SecuredNode node) throws Exception {
        for (String pool : List.of(
                "'id':'blue#','cidr':'10.#.0.0/26'",
                "'id':'blue#-v6','cidr':'2001:db8:#::/50','prefix':56",
                "'id':'blue#-vpn','cidr':'10.#.2.0/26','space':'blue#-vrf'",
                "'id':'blue#-lan','cidr':'10.#.3.0/26'",
                "'id':'red#','cidr':'10.#.4.0/26'",
                "'id':'red#-v6','cidr':'2001:db8:#:8000::/50','prefix':56",
                "'id':'green#','cidr':'10.#.5.0/26'",
                "'id':'green#-spare','cidr':'10.#.6.0/26'",
                "'id':'amber#','cidr':'10.#.7.0/26','space':'amber#-vrf'")) {
            node.require(call(OPERATOR, "POST /api/v1/pools", "{" + pool + ",'ttl':3600}"));
        }
        node.require(call(
                OPERATOR,
                "PUT /api/v1/isps/blue#",
                "{'realm':'blue#.example','pools':['blue#','blue#-v6'],'second_line':'reject'}"));
        node.require(resetRedIsp());
        for (String identity : List.of(GREEN, AMBER)) {
            node.require(
                    call(OPERATOR, "POST /api/v1/groups", "{'id':'%1$s-group','pools':['%1$s']}".formatted(identity)));
        }
        createCredentials(
                node, "blue#", "'isps':['blue#'],'pools':['blue#-lan','blue#-group'],'spaces':['blue#-vrf']", "");
        createCredentials(
                node,
                GREEN,
                "'pools':['green#','green#-spare','green#-new','green#-group']",
                ",'ranges':['10.#.5.0/24','10.#.6.0/24','10.#.8.0/24']");
        createCredentials(node, AMBER, "'spaces':['amber#-vrf']", "");
        createCredentials(
                node, RED, "'isps':['red#']", ",'ranges':['10.#.4.0/24'],'allowed_attributes':['Framed-IP-Address']");
        node.createCredential(expand(SHARED_RADIUS), "bng", "'pools':[]");
    }

    /** Returns the operator's call that gives A its ISP, which A can delete or leave without pools. */
    Call resetRedIsp() {
        return call(OPERATOR, "PUT /api/v1/isps/red#", "{'realm':'red#.example','pools':['red#','red#-v6']}");
    }

    private void createCredentials(SecuredNode node, String tenant, String limits, String grants) throws Exception {
        node.createCredential(expand(tenant + "-provisioner"), "provisioner", expand(limits + grants));
        node.createCredential(expand(tenant + "-bng"), "bng", expand(limits));
    }
}
