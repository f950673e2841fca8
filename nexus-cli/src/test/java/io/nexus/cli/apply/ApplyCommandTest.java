package io.nexus.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.cli.command.NodeCommands;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code nexus apply} and {@code nexus export --format config} against one secured node. Each test has its own ids and addresses. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ApplyCommandTest {
    /** Gives every field a value other than its default, in the spelling of the export. */
    private static final String ALL_FIELDS = """
            pools:
              - id: all-1
                cidr: 10.1.0.0/16
                gateway: 10.1.0.1
                exclusions: [10.1.1.16/28]
                dns: [192.0.2.53]
                space: all
                default_ttl_seconds: 600
                metadata:
                  "1": "no"
                  note: "a: b # \\"c\\"\\u202e\u00e9"
                policy: lru
                hold_policy: strict
                hold_seconds: 0
                quarantine_seconds: 30
                decline_seconds: 40
                offer_seconds: 50
                subscriber_limit: 2
                thresholds: [80, 95]
                threshold_hysteresis: 3
                history_seconds: 0
                range: 10.1.1.0-10.1.2.255
                all_addresses: true
                block_length: 28
                on_request: [10.1.2.0/28]
              - id: all-2
                cidr: "2001::/24"
                prefix_length: 32
                replicas: 1
                radius_attribute: Framed-IPv6-Prefix
                node: n1
            groups:
              - id: all-group
                pools: [all-1]
            isps:
              - id: all-isp
                name: "All & Co"
                realm: all.example
                pools: [all-group, all-2]
                dns: ["2001:db8::53"]
                radius_attributes:
                  Session-Timeout: "86400"
                second_line: takeover
                partial_login: admit
            reservations:
              - pool_id: all-1
                ip: 10.1.2.1
                subscriber_id: jane
              - pool_id: all-1
                ip: 10.1.2.2
                mac: "00:11:22:33:44:55"
              - pool_id: all-2
                ip: "2001:1::/32"
                duid: "00030001aabbccddeeff"
                iaid: 4294967295
            """;

    private Path dir;
    private EmbeddedNode node;
    private NodeCommands admin;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        dir = temporary;
        node = EmbeddedNode.securedCluster(dir.resolve("data"), 1).get(0);
        admin = new NodeCommands(List.of(
                "--timeout", "30", "--profile", node.security().profileFile().toString()));
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private NexusClient client() {
        return new NexusClient(ClientSettings.of(List.of(node.grpc()), Duration.ofSeconds(30))
                .withSecurity(node.security().clientSecurity()));
    }

    private Path file(String text) throws IOException {
        return Files.writeString(dir.resolve("pools.yaml"), text);
    }

    private String apply(ExitCode expected, String text, String... options) throws IOException {
        return admin.run(
                expected, String.join(" ", "apply", String.join(" ", options)).strip() + " -f", file(text));
    }

    private String export(String pool) {
        return admin.ok("export --format config --pool " + pool);
    }

    /** Expects that the file changes nothing, runs the commands that are printed, and expects that the file then applies. */
    private void followAdvice(String text, String reason, String... options) throws IOException {
        String before = admin.ok("export --format config");
        String output = apply(ExitCode.REFUSED, text, options);
        assertThat(output).contains(reason);
        assertThat(admin.ok("export --format config")).isEqualTo(before);
        output.lines()
                .filter(line -> line.startsWith("      nexus "))
                .forEach(line -> admin.ok(line.substring("      nexus ".length())));
        apply(ExitCode.OK, text);
        assertThat(apply(ExitCode.OK, text, "--dry-run")).contains("No differences");
    }

    /** A new field of the API fails here until the sample has it, or {@link ObjectKind} declares it operational. */
    @Test
    void everyFieldOfTheApi_isAppliedAndExported() throws IOException {
        ConfigFiles sample = ConfigFiles.read(List.of(file(ALL_FIELDS)));
        for (ObjectKind kind : ObjectKind.values()) {
            for (FieldDescriptor field : kind.fields()) {
                assertThat(sample.of(kind)).as(field.getFullName()).anyMatch(entry -> entry.states(field.getName()));
            }
        }
        assertThat(CreatePoolRequest.getDescriptor().getFields())
                .extracting(FieldDescriptor::getName)
                .containsExactly("spec", Definition.NODE, "request_id", "retry_age_ms");

        apply(ExitCode.OK, ALL_FIELDS);

        assertThat(export("all-1 --pool all-2")).isEqualTo(ALL_FIELDS);
        assertThat(apply(ExitCode.OK, admin.ok("export --format config"), "--dry-run"))
                .contains("No differences")
                .doesNotContain("lacks");
    }

    @Test
    void omittedFields_returnToTheirDefaults_andEveryFieldCanBeSetAgain() throws IOException {
        String full = ALL_FIELDS
                .replace("all-", "reset-")
                .replace("space: all", "space: reset")
                .replace("all.example", "reset.example")
                .replace("2001:", "2002:");
        apply(ExitCode.OK, full.replace("history_seconds: 0", "history_seconds: 15552000"));
        admin.ok("pool update reset-1 --exclude= --on-request=");
        apply(ExitCode.OK, """
                pools:
                - {id: reset-1, space: reset, cidr: 10.1.0.0/16, exclusions: [], on_request: []}
                - {id: reset-2, cidr: "2002::/24", prefix_length: 32, replicas: 1}
                isps: [{id: reset-isp, realm: reset.example}]
                """);
        assertThat(export("reset-1"))
                .startsWith("pools:\n  - id: reset-1\n    cidr: 10.1.0.0/16\n    space: reset\ngroups:");
        assertThat(admin.ok("isp show reset-isp")).doesNotContain("takeover", "admit", "Session-Timeout");

        String wanted = full.replace("    range: 10.1.1.0-10.1.2.255\n", "").replace("    history_seconds: 0\n", "");
        apply(ExitCode.OK, wanted);
        assertThat(export("reset-1 --pool reset-2")).isEqualTo(wanted);
    }

    @Test
    void shippedExample_appliesOnce_andServesItsReservation() {
        Path example = Path.of("../conf/pools.yaml");
        assertThat(admin.run(ExitCode.DIFFERENT, "apply --dry-run -f", example)).contains("Dry run: 10 to create");
        assertThat(admin.ok("apply -f", example)).contains("Applied: 10 created");
        assertThat(admin.ok("apply -f", example)).contains("No differences");
        assertThat(admin.ok("allocate bakery@business.example --pool business4"))
                .contains("198.51.100.130");
    }

    @Test
    void dryRun_givesOldAndNewValuesAsJson_andListsWhatTheFileLacks() throws IOException {
        apply(ExitCode.OK, """
                pools: [{id: json, cidr: 10.2.0.0/24, metadata: {site: a}}]
                reservations: [{pool_id: json, ip: 10.2.0.9, subscriber_id: ann}]
                """);

        JsonNode report = new ObjectMapper()
                .readTree(apply(
                        ExitCode.DIFFERENT,
                        "pools: [{id: json, cidr: 10.2.0.0/24, hold_seconds: 1m}]",
                        "--dry-run -o json"));

        assertThat(report.path("changes").toString().replace('"', '\''))
                .isEqualTo(
                        "[{'kind':'pool','id':'json','action':'update','applied':false,'fields':["
                                + "{'field':'metadata.site','old':'a','new':null},{'field':'hold_seconds','old':3600,'new':60}]}]");
        assertThat(report.path("not_in_file").findValuesAsText("id")).contains("10.2.0.9");
        assertThat(export("json")).contains("site: a");
    }

    @Test
    void errorAnywhereInTheFile_preventsEveryChange() throws IOException {
        apply(ExitCode.OK, "pools: [{id: taken, cidr: 10.3.0.0/24}]\nisps: [{id: taken, realm: taken.example}]");
        String valid = "pools:\n- {id: valid, cidr: 10.3.1.0/24}\n";
        Map<String, String> errors = Map.of(
                "- {id: other, cidr: 10.3.0.128/25}",
                "3:21 pools[1].cidr: 10.3.0.128/25 overlaps 10.3.0.0/24 of pool 'taken'",
                "- {id: edge, cidr: 10.3.3.0/24, replicas: 1, node: n9}",
                "pools[1].node: the cluster has no node n9",
                "groups: [{id: g, pools: [valid, absent]}]",
                "3:25 groups[0].pools: Pool 'absent' does not exist",
                "groups: [{id: taken, pools: [valid]}]",
                "groups[0].id: the cluster has a pool with this id",
                "isps: [{id: i, realm: TAKEN.example}]",
                "isps[0].realm: Realm 'taken.example' already belongs",
                "reservations: [{pool_id: valid, ip: 10.3.1.1, mac: aabb.ccdd.eeff}]",
                "reservations[0].ip: pool valid withholds",
                "reservations: [{pool_id: valid, ip: 10.3.1.9/24, subscriber_id: a}]",
                "Write only the address, 10.3.1.9.",
                "- {id: r, cidr: 10.3.2.0/24, range: 10.3.2.10-19}\nreservations: [{pool_id: r, ip: 10.3.2.9, subscriber_id: a}]",
                "widen the range, and list the added part under on_request",
                "reservations: [{pool_id: valid, ip: 10.3.1.9}]",
                "reservations[0].subscriber_id: Specify exactly one",
                "reservations: [&r {pool_id: valid, ip: 10.3.1.8, subscriber_id: a}, {<<: *r, ip: 10.3.1.9}]",
                "only one reservation");
        for (Map.Entry<String, String> error : errors.entrySet()) {
            assertThat(apply(ExitCode.USAGE, valid + error.getKey())).contains(error.getValue());
        }
        admin.run(ExitCode.NOT_FOUND, "pool show valid");
    }

    @Test
    void renamedPoolOrIsp_isToldThatAnIdCannotChange() throws IOException {
        String text = "pools: [{id: first, cidr: 10.30.0.0/24}]\nisps: [{id: former, realm: rename.example}]";
        apply(ExitCode.OK, text);

        assertThat(apply(ExitCode.USAGE, text.replace("first", "second")))
                .contains("meant to rename first, keep its id");
        assertThat(apply(ExitCode.USAGE, "pools: [{id: wider, cidr: 10.30.0.0/23}]"))
                .contains("overlaps")
                .doesNotContain("rename");
        assertThat(apply(ExitCode.USAGE, text.replace("former", "later")))
                .contains("meant to rename former, keep its id");
    }

    @Test
    void reservationThatTheFileLacks_isADifference_whichOnlyPruneRemoves() throws IOException {
        String pool = "pools: [{id: prune, cidr: 10.31.0.0/24}]\n";
        String ann = "reservations: [{pool_id: prune, ip: 10.31.0.9, subscriber_id: ann}]\n";
        String none = pool + "reservations: []";
        apply(ExitCode.OK, pool + ann);
        try (NexusClient client = client()) {
            client.reservations()
                    .reserve(ReserveRequest.newBuilder()
                            .setPoolId("prune")
                            .setIp("10.31.0.7")
                            .setSubscriberId("billed")
                            .setStaticOrigin("reply")
                            .build())
                    .join();
        }

        assertThat(apply(ExitCode.DIFFERENT, none, "--dry-run")).contains("1 to remove with --prune");
        assertThat(new ObjectMapper()
                        .readTree(apply(ExitCode.OK, none, "-o json"))
                        .path("to_prune")
                        .findValuesAsText("id"))
                .containsExactly("10.31.0.9");
        assertThat(apply(ExitCode.DIFFERENT, none, "--prune --dry-run")).contains("1 to remove,");
        assertThat(apply(ExitCode.OK, none, "--prune"))
                .contains("- reservation 10.31.0.9 in prune\n    subscriber_id: ann\n", "1 removed");

        assertThat(apply(ExitCode.OK, none, "--dry-run")).contains("No differences");
        assertThat(admin.ok("reservation list prune")).contains("billed").doesNotContain("ann");
    }

    @Test
    void prune_leavesThePoolsWhoseReservationsTheFileDoesNotManage() throws IOException {
        String pool = "pools: [{id: billing, cidr: 10.32.0.0/24}]\n";
        String ann = pool + "reservations: [{pool_id: billing, ip: 10.32.0.9, subscriber_id: ann}]";
        apply(ExitCode.OK, ann);
        String bob = "reservations: [{pool_id: billing, ip: 10.32.0.8, subscriber_id: bob}]";

        for (String text : List.of(pool, bob, pool + "---\nreservations: []")) {
            assertThat(apply(ExitCode.OK, text, "--prune")).doesNotContain("remove");
        }

        assertThat(apply(ExitCode.OK, ann, "--prune")).contains("No differences");
        assertThat(export("billing")).contains("ann", "bob");
        assertThat(apply(ExitCode.OK, pool + "---\n" + bob, "--prune")).contains("1 removed");
    }

    @Test
    void prune_swapsReservations_butNotThoseOfAnAddressInUse() throws IOException {
        String text = """
                pools: [{id: swap, range: 10.33.0.8-10.33.0.9}]
                reservations:
                - {pool_id: swap, ip: 10.33.0.8, subscriber_id: %s}
                - {pool_id: swap, ip: 10.33.0.9, subscriber_id: %s}
                """;
        apply(ExitCode.OK, text.formatted("ann", "bob"));
        assertThat(apply(ExitCode.OK, text.formatted("bob", "ann"), "--prune"))
                .contains("2 created, 0 changed, 2 removed");
        assertThat(admin.ok("allocate ann --pool swap")).contains("10.33.0.9");

        String withoutAnn = text.substring(0, text.lastIndexOf("- {")).formatted("bob");
        apply(ExitCode.REFUSED, withoutAnn, "--prune --accept-risk");
        followAdvice(withoutAnn, "ann has the address now", "--prune");

        assertThat(admin.ok("explain 10.33.0.9")).contains("ann");
        admin.run(ExitCode.REFUSED, "allocate eve --pool swap");
    }

    @Test
    void prune_ofMostReservationsOfAPool_mustBeConfirmed() throws IOException {
        String pool = "pools: [{id: many, cidr: 10.38.0.0/24}]\nreservations:\n";
        apply(
                ExitCode.OK,
                IntStream.range(10, 21)
                        .mapToObj(i -> "- {pool_id: many, ip: 10.38.0." + i + ", subscriber_id: u" + i + "}\n")
                        .collect(Collectors.joining("", pool, "")));

        String advice = "export --format=config --pool=many";
        assertThat(apply(ExitCode.REFUSED, pool, "--prune")).contains("lacks 11 reservations", advice);
        assertThat(apply(ExitCode.OK, admin.ok(advice), "--prune")).contains("No differences");
        assertThat(apply(ExitCode.OK, pool, "--prune --accept-risk")).contains("11 removed");
    }

    @Test
    void reservationThatNoFileMade_isListed_butIsNoDifference_andStays() throws IOException {
        String none = "pools: [{id: api, cidr: 10.34.0.0/24}]\nreservations:\n";
        apply(ExitCode.OK, none + "- {pool_id: api, ip: 10.34.0.8, subscriber_id: ann}");
        admin.ok("reservation add api 10.34.0.8 --subscriber ann");
        admin.ok("reservation add api 10.34.0.9 --subscriber bob");

        assertThat(apply(ExitCode.OK, none, "--dry-run")).contains("10.34.0.8", "10.34.0.9", "No differences");
        assertThat(apply(ExitCode.OK, none, "--prune --accept-risk")).contains("No differences");
        assertThat(apply(ExitCode.REFUSED, none + "- {pool_id: api, ip: 10.34.0.9, subscriber_id: eve}", "--prune"))
                .contains("reserved for");

        assertThat(export("api")).contains("ann", "bob");
    }

    @Test
    void existingReservationsThatTheFileLists_areAdoptedWithoutADifference() throws IOException {
        admin.ok("pool create adopt --cidr 10.35.0.0/24");
        admin.ok("reservation add adopt 10.35.0.8 --subscriber ann");
        admin.ok("reservation add adopt 10.35.0.9 --subscriber bob");
        admin.ok("pool update adopt --exclude 10.35.0.9");
        String both = export("adopt");
        String none = both.substring(0, both.indexOf("reservations:")) + "reservations: []";

        assertThat(apply(ExitCode.OK, both, "--dry-run")).contains("No differences");
        assertThat(apply(ExitCode.OK, none, "--prune")).contains("No differences");
        assertThat(apply(ExitCode.OK, both)).contains("No differences").doesNotContain("did not record");
        assertThat(admin.ok("export --pool adopt")).contains("ann").doesNotContain("managed_by_file");

        assertThat(apply(ExitCode.OK, none, "--prune")).contains("2 removed");
    }

    @Test
    void reservationThatMovesToAnotherTeamsFile_isNoLongerPruned() throws IOException {
        String pool = "pools: [{id: teams, cidr: 10.36.0.0/24}]\n";
        String ann = "reservations: [{pool_id: teams, ip: 10.36.0.9, subscriber_id: ann}]";
        apply(ExitCode.OK, pool + ann);

        apply(ExitCode.OK, ann);

        assertThat(apply(ExitCode.OK, pool + "reservations: []", "--prune")).contains("No differences");
    }

    @Test
    void reservationThatBillingMakesAfterThePlan_stays() throws IOException {
        String none = "pools: [{id: late, cidr: 10.37.0.0/24}]\nreservations:\n";
        apply(ExitCode.OK, none + "- {pool_id: late, ip: 10.37.0.9, subscriber_id: ann}");
        try (NexusClient client = client()) {
            Plan plan = Plan.of(
                    new DesiredConfig(ConfigFiles.read(List.of(file(none)))), client, new Plan.Options(true, false));
            admin.ok("reservation remove late 10.37.0.9");
            admin.ok("reservation add late 10.37.0.9 --subscriber bob");

            assertThatThrownBy(() -> plan.apply(client)).hasMessageContaining("Somebody else has just reserved");
        }
        assertThat(apply(ExitCode.OK, none, "--prune")).contains("No differences");
        assertThat(export("late")).contains("bob");
    }

    @Test
    void operationalState_isNeitherExportedNorUndone() throws IOException {
        admin.ok("pool create busy --cidr 10.4.0.0/24 --meta import.withheld.1=10.4.9.0/24 --meta import=mark");
        admin.ok("pool share busy --old 50%");
        try (NexusClient client = client()) {
            await().ignoreExceptions()
                    .until(() -> client.reservations()
                                    .reserve(ReserveRequest.newBuilder()
                                            .setPoolId("busy")
                                            .setIp("10.4.0.7")
                                            .setSubscriberId("ann")
                                            .setStaticOrigin("reply")
                                            .build())
                                    .join()
                            != null);
        }
        admin.ok("pool update busy --drain");
        assertThat(export("busy"))
                .isEqualTo("pools:\n  - id: busy\n    cidr: 10.4.0.0/24\ngroups: []\nisps: []\nreservations: []\n");

        String pool = "pools: [{id: busy, cidr: 10.4.0.0/23, metadata: {site: b}}]\n";
        assertThat(apply(ExitCode.OK, pool)).doesNotContain("10.4.0.7");

        assertThat(admin.ok("pool show busy"))
                .contains("draining", "old allocator", "import.withheld.1", "10.4.0.0/23");
        assertThat(apply(ExitCode.REFUSED, pool + "reservations: [{pool_id: busy, ip: 10.4.0.7, subscriber_id: bob}]"))
                .contains("the static address of");
        assertThat(apply(ExitCode.OK, pool + "reservations: [{pool_id: busy, ip: 10.4.0.7, subscriber_id: ann}]"))
                .contains("static_origin: reply -> (none)");
        assertThat(export("busy")).contains("ip: 10.4.0.7");
    }

    @Test
    void shrink_needsItsCommand_andThenCountsAsDone() throws IOException {
        apply(ExitCode.OK, """
                pools: [{id: small, cidr: 10.5.0.0/23, exclusions: [10.5.1.4]}]
                reservations: [{pool_id: small, ip: 10.5.1.9, subscriber_id: ann}]
                """);
        admin.ok("allocate ann --pool small");

        followAdvice("pools: [{id: small, cidr: 10.5.0.0/24, exclusions: [], hold_seconds: 5}]", "would shrink");

        assertThat(apply(ExitCode.OK, export("small"))).contains("No differences");
        assertThat(admin.ok("pool show small")).contains("shrinking");
        assertThat(apply(ExitCode.REFUSED, "pools: [{id: small, cidr: 10.5.0.0/24}, {id: half, cidr: 10.5.1.0/24}]"))
                .contains("until its shrink has ended", "Nothing was changed");
        followAdvice("pools: [{id: small, cidr: 10.5.0.0/23, exclusions: [10.5.1.4]}]", "To cancel the shrink");
    }

    @Test
    void withheldAddresses_neverGoToSubscribersByTheFileAlone() throws IOException {
        apply(
                ExitCode.OK,
                "pools: [{id: gate, cidr: 10.6.1.0/24, exclusions: [10.6.1.9, 10.6.1.20-30], on_request: [10.6.1.8]}]");
        admin.ok("allocate ann --pool gate");
        String pool = "pools: [{id: gate, %s}]";

        assertThat(apply(ExitCode.REFUSED, pool.formatted("cidr: 10.6.1.0/24")))
                .contains("(10.6.1.9, 10.6.1.20-10.6.1.30, 10.6.1.8)");
        apply(
                ExitCode.OK,
                pool.formatted(
                        "cidr: 10.6.1.0/24, exclusions: [10.6.1.8-9, 10.6.1.20-25], on_request: [10.6.1.26-30]"));
        followAdvice(
                pool.formatted("cidr: 10.6.1.0/24, exclusions: [10.6.1.8-9, 10.6.1.21-30]"),
                "withhold (10.6.1.20-10.6.1.25)");
        followAdvice(pool.formatted("cidr: 10.6.1.0/24"), "Any subscriber could get");
        assertThat(apply(ExitCode.REFUSED, pool.formatted("cidr: 10.6.0.0/23"))).contains("could get 10.6.1.1");
        assertThat(apply(
                        ExitCode.REFUSED,
                        pool.formatted("cidr: 10.6.1.0/24, gateway: 10.6.1.2, exclusions: [10.6.1.1]")))
                .contains("ann has the new default gateway");
        apply(ExitCode.OK, pool.formatted("cidr: 10.6.0.0/23, exclusions: [10.6.1.1]"));
    }

    @Test
    void likelyMistakes_areAppliedWithAWarning() throws IOException {
        String reservation = "reservations: [{pool_id: warn, ip: 10.13.0.9, subscriber_id: ann}]\n";
        apply(ExitCode.OK, reservation + "pools: [{id: warn, cidr: 10.13.0.0/24}]");

        assertThat(apply(ExitCode.OK, reservation + """
                        pools: [{id: warn, cidr: 10.13.0.0/24, exclusions: [10.13.0.2-60]}]
                        isps: [{id: warn, radius_attributes: {Session-Timeout: 1h, Idle-Timeot: 60, Filter-Id: a}}]
                        """))
                .contains(
                        "this reservation has no effect",
                        "leave Session-Timeout = 1h out",
                        "leave Idle-Timeot = 60 out")
                .doesNotContain("leave Filter-Id");
    }

    @Test
    void otherChangesThatNeedCare_printCommandsThatWork() throws IOException {
        String text = """
                pools:
                - {id: care-1, cidr: "2001:db8:7::/48", prefix_length: 64, history_seconds: 400d}
                - {id: care-2, cidr: "2001:db8:8::/48", prefix_length: 64}
                - {id: care-3, cidr: 10.7.0.0/24, block_length: 28}
                groups: [{id: care, pools: [care-1, care-2]}]
                isps: [{id: care, realm: old.example, pools: [care, care-3]}]
                reservations: [{pool_id: care-3, ip: 10.7.0.9, subscriber_id: ann}]
                """;
        apply(ExitCode.OK, text);
        admin.ok("block bind 10.7.0.32/28 --bng bng-1 --pool care-3");
        List<List<String>> edits = List.of(
                List.of(", history_seconds: 400d", "", "deletes records"),
                List.of(
                        "prefix_length: 64",
                        "prefix_length: 64, radius_attribute: Delegated-IPv6-Prefix",
                        "must agree"),
                List.of("block_length: 28", "block_length: 27", "release the blocks"),
                List.of("old.example", "new.example", "@old.example"),
                List.of("10.7.0.9", "10.7.0.10", "only one reservation"),
                List.of("ann", "bob", "reserved for"));
        for (List<String> edit : edits) {
            text = text.replace(edit.get(0), edit.get(1));
            followAdvice(text, edit.get(2));
        }

        admin.ok("allocate eve --pool care-2");
        assertThat(apply(ExitCode.REFUSED, text.replace("[care-1, care-2]", "[care-1]")))
                .contains("nexus pool update care-2 --drain");
        assertThat(apply(ExitCode.REFUSED, text.replace("[care, care-3]", "[care-3]")))
                .contains("Pool care-2 has 1 allocation");
        apply(ExitCode.OK, text.replace("[care, care-3]", "[care-2]"));
        assertThat(apply(
                        ExitCode.REFUSED,
                        text.replace("10.7.0.0/24", "10.7.0.0/24, space: other").replace(", care-3]", "]")))
                .contains("cannot change");
        assertThat(apply(ExitCode.REFUSED, "pools: [{id: care-3, cidr: 10.7.1.0/24}]"))
                .contains("can only grow");
        assertThat(apply(
                        ExitCode.REFUSED,
                        "reservations: [{pool_id: care-2, ip: \"2001:db8:8::/64\", subscriber_id: ann}]"))
                .contains("eve has the address");
    }

    /** Runs last, because the learning pools stay. */
    @Test
    @Order(Integer.MAX_VALUE)
    void newAddresses_afterALossOfWrites_mustBeLearntOrConfirmed() throws IOException {
        admin.ok("pool create restored --cidr 10.8.0.0/25 --ttl 1h");
        await().untilAsserted(() -> admin.ok("pool learn restored --wait 1h"));
        followAdvice(
                "pools: [{id: lost, range: 10.8.1.5-99, default_ttl_seconds: 1h, exclusions: [10.8.1.7]}]",
                "nexus pool learn lost --wait=3600");
        apply(ExitCode.OK, "pools: [{id: unused, cidr: 10.8.2.0/24}]", "--accept-risk");

        String grown = "pools: [{id: restored, cidr: 10.8.0.0/24, default_ttl_seconds: 1h}]";
        assertThat(apply(ExitCode.REFUSED, grown)).contains("nexus pool learn restored --wait=3600");
        apply(ExitCode.OK, grown, "--accept-risk");
    }

    @Test
    void concurrentChange_isNotUndone_andTheNextRunCompletes() throws IOException {
        apply(ExitCode.OK, "pools: [{id: race, cidr: 10.9.0.0/24}]");
        String text =
                "pools: [{id: race, cidr: 10.9.0.0/23}, {id: race-2, cidr: 10.9.2.0/24}]\ngroups: [{id: races, pools: [race, race-2]}]";
        try (NexusClient client = client()) {
            Plan plan = Plan.of(
                    new DesiredConfig(ConfigFiles.read(List.of(file(text)))), client, new Plan.Options(false, false));
            admin.ok("pool update race --exclude 10.9.0.9");

            assertThatThrownBy(() -> plan.apply(client)).hasMessageContaining("Somebody else has just changed it");
            assertThat(new PlanReport(plan, false).summary()).isEqualTo("Stopped after 1 of 3 changes.");
        }
        assertThat(apply(ExitCode.OK, text.replace("/23", "/23, exclusions: [10.9.0.9]")))
                .contains("Applied: 1 created, 1 changed, 1 unchanged.");
    }

    @Test
    void tenant_reachesOnlyItsOwnObjects() throws IOException {
        apply(ExitCode.OK, """
                pools: [{id: red-1, space: red, cidr: 10.10.0.0/24}, {id: blue-1, space: blue, cidr: 10.10.0.0/24}]
                groups: [{id: blue-all, pools: [blue-1]}]
                isps:
                - {id: red, realm: red.example, pools: [red-1], radius_attributes: {Filter-Id: red}}
                - {id: blue, realm: blue.example, pools: [blue-all]}
                """);
        String blue = export("blue-1");
        Path key = Files.writeString(
                dir.resolve("key"),
                admin.ok("key create red --role provisioner --space red --isp red")
                        .lines()
                        .findFirst()
                        .orElseThrow());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        List<String> connection = new ArrayList<>(admin.connection());
        connection.addAll(List.of("--api-key-file", key.toString()));
        NodeCommands tenant = new NodeCommands(connection);

        String own = tenant.ok("export --format config");
        assertThat(own).contains("red-1").doesNotContain("blue");
        assertThat(tenant.ok("apply -f", file(own.replace("0.0/24", "0.0/23"))))
                .contains("1 changed")
                .doesNotContain("lacks");
        for (String foreign : List.of(
                "pools: [{id: blue-1, space: blue, cidr: 10.10.0.0/23}]",
                "pools: [{id: blue-1, space: red, cidr: 10.11.0.0/24}]",
                "groups: [{id: blue-all, pools: [red-1]}]",
                "isps: [{id: blue, pools: [red-1]}]")) {
            tenant.run(ExitCode.DENIED, "apply -f", file(foreign));
        }
        tenant.run(
                ExitCode.USAGE, "apply -f", file("reservations: [{pool_id: blue-1, ip: 10.10.0.9, subscriber_id: a}]"));
        assertThat(tenant.run(
                        ExitCode.REFUSED, "apply -f", file("isps: [{id: red, realm: red.example, pools: [red-1]}]")))
                .contains("did not change radius_attributes.Filter-Id");
        assertThat(export("blue-1")).isEqualTo(blue);

        admin.ok("reservation add red-1 10.10.0.9 --subscriber ann@blue.example");
        assertThat(tenant.ok("apply -f", file(tenant.ok("export --format config"))))
                .contains("did not record whether the file manages reservation 10.10.0.9", "No differences");
    }

    @Test
    void importOfAnEditedPool_namesTheFieldAndTheCommand() throws IOException {
        admin.ok("pool create edited --cidr 10.12.0.0/24 --ttl 777");
        Path edited = Files.writeString(
                dir.resolve("pools.jsonl"),
                admin.ok("export --pools-only --pool edited").replace("777", "888"));

        assertThat(admin.run(ExitCode.REFUSED, "import", edited)).contains("(default_ttl_seconds)", "nexus apply");
    }
}
