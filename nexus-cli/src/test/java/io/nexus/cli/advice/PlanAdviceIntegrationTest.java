package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Follows the commands with which {@code nexus apply} and {@code nexus import} stop or warn, while subscribers are online. */
final class PlanAdviceIntegrationTest extends AdviceScenarios {
    private int logins;

    @Test
    @FollowsAdvice({"GroupAndIspPlanner: group update", "GroupAndIspPlanner: isp set"})
    void poolInUse_leavesOneGroupAndOneIsp() throws Exception {
        String file = """
                pools: [{id: common, cidr: 10.101.0.0/24}, {id: own, cidr: 10.101.1.0/24}, {id: v6, cidr: "2001:db8::/48", prefix_length: 56}]
                groups: [{id: leaving, pools: [common, own]}]
                isps: [{id: leaving, realm: leaving.example, pools: [leaving, v6]}, {id: staying, realm: staying.example, pools: [common, v6]}]
                """;
        nexus.ok(apply(file));
        assertThat(login("ann@leaving.example", "bng")).contains("10.101.0.2", "2001:db8:");

        file = file.replace("[common, own]", "[own]");
        followPlan(file, "group update", "leaving.example", "staying.example");
        followPlan(file.replace("[leaving, v6]", "[leaving]"), "isp set", "leaving.example", "staying.example");

        assertThat(nexus.ok("nexus explain ann@leaving.example")).contains("10.101.0.2", "2001:db8:");
    }

    @Test
    @FollowsAdvice("PoolUpdatePlanner: group update")
    void radiusAttributeOfAGroup_changesWhileAPoolThatTakesLoginsRemains() throws Exception {
        String file = """
                pools:
                - {id: closed, cidr: "2001:db8:1::/48", prefix_length: 64}
                - {id: open, cidr: "2001:db8:2::/48", prefix_length: 64}
                groups: [{id: links, pools: [closed, open]}]
                isps: [{id: links, realm: links.example, pools: [links]}]
                """;
        nexus.ok(apply(file));
        assertThat(login("ann@links.example", "bng")).contains("2001:db8:1:");
        nexus.ok("nexus pool update closed --drain");

        followPlan(
                file.replace(": 64", ": 64, radius_attribute: Delegated-IPv6-Prefix"), "group update", "links.example");

        assertThat(nexus.ok("nexus explain ann@links.example")).contains("2001:db8:1:");
    }

    @Test
    @FollowsAdvice({
        "PoolUpdatePlanner: pool update",
        "PoolUpdatePlanner: block release",
        "ReservationPlanner: reservation remove"
    })
    void changesOfAPoolInUse_keepItsSessions() throws Exception {
        String file = """
                pools: [{id: edited, cidr: 10.102.0.0/23, block_length: 28, exclusions: [10.102.0.99], history_seconds: 400d, default_ttl_seconds: 1h}]
                isps: [{id: edited, realm: edited.example, pools: [edited]}]
                reservations: [{pool_id: edited, ip: 10.102.0.9, subscriber_id: shop@edited.example}]
                """;
        nexus.ok(apply(file));
        assertThat(login("shop@edited.example", "bng")).contains("10.102.0.9");
        startSession("shop@edited.example", "bng", "10.102.0.9");

        for (List<String> edit : List.of(
                List.of("history_seconds: 400d", "history_seconds: 200d", "pool update"),
                List.of("[10.102.0.99]", "[]", "pool update"),
                List.of("0/23", "0/24", "pool update"),
                List.of("10.102.0.9", "10.102.0.200", "reservation remove"),
                List.of("block_length: 28", "block_length: 27", "block release"))) {
            file = file.replace(edit.get(0), edit.get(1));
            followPlan(file, edit.get(2), "edited.example");
            assertThat(nexus.ok("nexus lookup shop@edited.example")).contains("10.102.0.9");
        }
    }

    @Test
    @FollowsAdvice("PoolNames: group create")
    void importedPoolThatGetsASecondRange_isReachedThroughAGroup() throws Exception {
        String pool = "/ip pool\nadd name=grown ranges=10.103.0.2";
        nexus.ok("nexus import --apply --create-pools " + file("first.rsc", pool + "\n"));
        allocate("grown", "a"); // The import would rename an unused pool, and create the group itself.

        nexus.follow(
                nexus.ok("nexus import --apply --create-pools " + file("second.rsc", pool + ",172.16.0.2\n")),
                "group create",
                "GROUP",
                "both");

        assertThat(nexus.ok("nexus allocate a --pool=both") + nexus.ok("nexus allocate b --pool=both"))
                .contains("10.103.0.2", "172.16.0.2");
    }

    @Test
    @FollowsAdvice("ProposalBuilder: pool update")
    void importedPoolWithOnlyRestrictedAddresses_isClosedToNewcomers() throws Exception {
        String subnet = "subnet 10.105.0.0 netmask 255.255.255.0 { pool { %s range 10.105.0.10 10.105.0.20; } }\n";
        nexus.ok("nexus import --apply --create-pools " + file("dhcpd.conf", subnet.formatted("")));

        nexus.follow(
                nexus.ok("nexus import --apply --create-pools "
                        + file("dhcpd.conf", subnet.formatted("deny unknown-clients;"))),
                "pool update");

        assertThat(nexus.ok("nexus pool list")).containsPattern("10.105.0.* draining");
    }

    @Test
    @Order(Integer.MAX_VALUE) // After a loss of writes, every new pool waits.
    @FollowsAdvice({"PoolPlanner: pool create", "PoolPlanner: pool learn"})
    void poolThatARestoreHasLost_learnsItsSessionsBeforeItServes() throws Exception {
        createPool("restored", "/24");
        nexus.ok("nexus pool learn restored --wait=1h");
        String apply = apply("pools: [{id: lost, range: 10.106.0.1-2, default_ttl_seconds: 1h}]");
        String plan = nexus.refused(apply);

        nexus.follow(plan, "pool create");
        nexus.follow(plan, "pool learn");

        nexus.ok(apply);
        verifyWaits("lost", "newcomer");
        startSession("survivor", "bng", "10.106.0.1");
        nexus.ok("nexus pool resume lost --accept-risk");
        assertThat(nexus.ok("nexus allocate newcomer --pool=lost")).contains("10.106.0.2");
    }

    private String apply(String text) throws IOException {
        return "nexus apply -f " + file("pools.yaml", text);
    }

    /** Requires that the file applies only after the printed command, and that the realms have logins after each step. */
    private void followPlan(String text, String subcommand, String... realms) throws Exception {
        nexus.follow(nexus.refused(apply(text)), subcommand);
        verifyLogins(realms);
        nexus.ok(apply(text));
        verifyLogins(realms);
        assertThat(nexus.ok(apply(text) + " --dry-run")).contains("No differences");
    }

    private void verifyLogins(String... realms) throws Exception {
        for (String realm : realms) {
            assertThat(login("new" + logins++ + "@" + realm, "bng")).containsPattern("reply:(Framed|Delegated)-IP");
        }
    }
}
