package io.nexus.server.alert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.Alert;
import io.nexus.api.v1.RadiusConflict;
import io.nexus.api.v1.RadiusConflictParty;
import io.nexus.api.v1.TableWait;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.advice.OperatorShell;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.local.LocalSecurity;
import io.nexus.cli.system.lab.Operator.Typed;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.peer.v1.UpstreamHealth;
import io.nexus.server.radius.report.CurrentConflicts;
import io.nexus.server.radius.report.TwoAllocators;
import io.nexus.server.radius.report.UpstreamSurvey;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.ApiUse;
import io.nexus.server.service.bng.BngEvidence;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.OptInStatus;
import io.nexus.server.service.bng.OverdueTables;
import io.nexus.server.service.bng.PoolsWithoutTables;
import io.nexus.server.service.bng.SyncStatus;
import io.nexus.server.service.bng.TableSummary;
import io.nexus.server.service.directory.Capacity;
import io.nexus.server.service.directory.UnitCounts;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolExtent;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Role;
import io.nexus.statemachine.model.UnplacedSessions;
import io.nexus.statemachine.rows.CollisionRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TableChecks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of every kind of alert against a node, after a shell has split them. The node raises the alerts that need no
 * waiting and no fault. The test calls the sources of the others, and is in their package for that reason.
 */
final class AlertCommandsTest {
    private static final List<String> AWKWARD_NAMES = List.of("-x it's \"$a\" `b` \\", "@pom.xml", "-pop");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z][A-Z_-]{3,}\\b");
    private static final Pattern FREES_ADDRESSES =
            Pattern.compile("nexus (release|pool (resume|release-suspects|dismiss-collisions|delete)|bng opt-out)");
    private static final PoolEntry POOL = new PoolEntry(
            new PoolSpec(
                    "-homes",
                    "vrf",
                    AddressText.parseAddressOrPrefix("10.0.0.0/24").get(),
                    32,
                    null,
                    List.of(),
                    List.of(),
                    3600,
                    Map.of(),
                    PoolTerms.DEFAULT,
                    AddressText.parseAddressOrPrefix("10.0.0.0/24").get(),
                    0,
                    PoolExtent.of(
                            AddressText.parseAddressOrPrefix("10.0.0.0/24").get()),
                    PoolOptions.DEFAULT),
            1,
            1);

    @TempDir
    static Path dir;

    private static EmbeddedNode node;

    private static OperatorShell nexus;

    @BeforeAll
    static void start() throws Exception {
        node = new EmbeddedNode(dir.resolve("data"));
        nexus = new OperatorShell(node.grpc(), node.http());
        nexus.ok("nexus pool create --cidr=10.0.0.0/24 --space=vrf --ttl=3600 -- -homes");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void everyKindOfAlert_hasCommandsThatWork() throws Exception {
        List<Alert> alerts = new ArrayList<>(raisedByTheNode());
        alerts.addAll(aboutSessions());
        alerts.addAll(aboutFaults());
        assertThat(alerts).map(alert -> AlertKind.valueOf(alert.getKind())).contains(AlertKind.values());
        LocalSecurity.create(dir.resolve("cluster"), List.of("n1"), List.of(node.grpc()));

        Set<String> done = new HashSet<>();
        Set<String> releases = new HashSet<>(); // they run last, because they end the sessions that the others need
        for (Alert alert : alerts) {
            requireWarning(alert.getAdvice() + alert.getCommandsList());
            for (String printed : alert.getCommandsList()) {
                String command = PLACEHOLDER
                        .matcher(printed)
                        .replaceAll(found -> Matcher.quoteReplacement(fill(found.group(), alert)));
                if (command.startsWith("nexus release") && !command.contains("--if-silent")) {
                    releases.add(command);
                } else if (done.add(command)) {
                    check(command, nexus.run(command));
                }
            }
        }
        for (String command : releases) {
            check(command, nexus.run(command));
        }
    }

    private static void check(String command, Typed result) {
        if (command.startsWith("nexus bng request-table")) {
            assertThat(result.text()).as("%s, for a RADIUS BNG", command).contains("No BNG with the gateway id");
        } else if (command.startsWith("nexus release") && command.contains("--if-silent")) {
            assertThat(result.text())
                    .as("%s, for a BNG that reports again", command)
                    .contains("Nothing was released", "It counts as silent after");
        } else if (command.startsWith("nexus bng show")) {
            assertThat(result.exit()).as("%s: %s", command, result.text()).isZero();
            assertThat(result.text()).containsPattern("expected interval .*a third of the lease time");
        } else if (command.startsWith("nexus bng sync")) {
            assertThat(result.text())
                    .as("%s finds the address that only the BNG has", command)
                    .contains("10.0.0.250");
        } else if (command.startsWith("nexus bng opt-out")) {
            assertThat(result.text())
                    .as("%s, for a BNG that is not opted in", command)
                    .contains("No BNG with the name or address");
        } else if (command.startsWith("nexus disconnect")) {
            assertThat(result.text())
                    .as("%s selects the second session", command)
                    .contains(" at second: NOT SENT", "disconnect_port", "of 1 session");
        } else if (command.equals("nexus doctor")) {
            // Its exit code depends on the machine's disk and load.
            assertThat(result.text()).contains("n1").doesNotContain("--help");
        } else {
            assertThat(result.exit()).as("%s: %s", command, result.text()).isZero();
        }
    }

    @Test
    void releaseOfABngThatCallsTheApi_needsTheGuardRemoved() throws Exception {
        nexus.post(
                "allocations",
                Map.of("subscriber_id", "gone", "pool_id", "-homes", "gateway_id", "-old bng's", "ip", "10.0.0.200"));
        Alert alert = BngAlerts.of(List.of(status(Bng.named("-old bng's"), BngStatus.State.SILENT)), Set.of())
                .get(0);

        assertThat(nexus.run(alert.getCommands(1)).text()).contains("is not silent", "Nothing was released");
        assertThat(nexus.ok(alert.getCommands(1).replace(" --if-silent", "")))
                .contains("Released 1 allocation", "warning:");
    }

    @Test
    void silentBngThatSharesItsOnlyLabel_getsNoRelease() {
        List<Alert> alerts = BngAlerts.of(
                List.of(
                        status(new Bng("", "192.0.2.2", "", "192.0.2.9"), BngStatus.State.SILENT),
                        status(new Bng("", "192.0.2.2", "", "192.0.2.2"), BngStatus.State.REPORTING)),
                Set.of());

        assertThat(alerts)
                .flatMap(Alert::getCommandsList)
                .contains("nexus bng show 192.0.2.2")
                .noneMatch(command -> command.startsWith("nexus release"));
    }

    @Test
    void refusedStaticUser_getsInAfterTheCommandsOfTheRefusal() throws Exception {
        startSession("-o'neil", "first", "s0", "10.0.0.100");
        startSession("-o'neil", "second", "-s 1", "10.0.0.101");
        Map<String, String> login =
                Map.of("User-Name", "-o'neil", "NAS-Identifier", "third", "reply:Framed-IP-Address", "10.0.0.101");

        List<String> commands = OperatorShell.commandsIn(
                nexus.post("radius/access?space=vrf", login).replace("\\\\", "\\"));

        check(commands.get(0), nexus.run(commands.get(0)));
        assertThat(nexus.ok(commands.get(1))).contains("10.0.0.101");
        assertThat(nexus.post("radius/access?space=vrf", login)).contains("reply:Class");
    }

    @Test
    void commandsOfTheRunbookAndTheRules_parse_andWarn() throws Exception {
        String text = Files.readString(Path.of("../docs/operations/runbook.md")) + "\n##"
                + Files.readString(Path.of("../conf/prometheus/nexus-alerts.yml"));
        Stream.of(text.split("\n##", -1)).forEach(AlertCommandsTest::requireWarning);

        assertThat(OperatorShell.commandsIn(text)).isNotEmpty().allSatisfy(command -> {
            String[] words = command.substring("nexus ".length()).split("\\s+", -1);
            assertThatCode(() -> NexusCommand.commandLine(words).parseArgs(words))
                    .as(command)
                    .doesNotThrowAnyException();
        });
    }

    private static List<Alert> raisedByTheNode() throws Exception {
        createPool("-full", "--cidr=10.1.0.0/31 --all-addresses", 2);
        createPool("high", "--range=10.2.0.1-10.2.0.10 --cidr=10.2.0.0/24", 9);
        createPool("-v6", "--cidr=2001:db8::/63 --prefix-length=64 --radius-attribute=Delegated-IPv6-Prefix", 2);
        createPool("member", "--cidr=10.3.0.0/28 --space=vrf", 12);
        createPool("-lost", "--cidr=10.4.0.0/24", 0);
        nexus.ok("nexus group create -- -town -v6");
        nexus.ok("nexus group create city member");
        nexus.ok("nexus pool create --range=10.6.0.1-10.6.0.9 --exclude=10.6.0.1 --ttl=1 -- -north");
        nexus.ok("nexus pool create --range=10.6.1.1-10.6.1.9 --gateway=10.6.0.1 -- -south");
        nexus.ok("nexus isp set --realm=odd.example --pool=-north,-south -- -odd");
        nexus.ok("nexus pool update --drain --force -- -north");
        nexus.ok("nexus pool learn --wait=1h -- -lost");
        List<Alert> raised = await().atMost(Duration.ofMinutes(1))
                .until(
                        AlertCommandsTest::listAlerts,
                        alerts -> alerts.stream()
                                .map(Alert::getSubject)
                                .toList()
                                .containsAll(List.of("-full", "high", "-town", "city", "-lost")));
        nexus.ok("nexus pool resume --complete --accept-risk -- -lost"); // or the other tests' new pools would wait
        return raised;
    }

    /** Leaves out the pool of the other tests, whose forecast depends on their speed. */
    private static List<Alert> listAlerts() throws Exception {
        return nexus.alerts().stream()
                .filter(alert -> !alert.getSubject().equals("-homes"))
                .toList();
    }

    private static List<Alert> aboutSessions() throws Exception {
        List<Alert> alerts = new ArrayList<>();
        for (String name : AWKWARD_NAMES) {
            String address = "10.0.0.1" + AWKWARD_NAMES.indexOf(name);
            startSession("ann" + address, name, "s", address);
            startSession("bob", "second", name, address);
            for (BngStatus.State state : BngStatus.State.values()) {
                alerts.addAll(BngAlerts.of(List.of(status(Bng.named(name), state)), Set.of()));
            }
            BngStatus failed = status(Bng.named(name), BngStatus.State.REPORTING);
            alerts.add(FailoverAlerts.alert(failed, List.of(failed)));
            for (String holder : List.of("ann", "bob")) {
                RadiusConflict report = RadiusConflict.newBuilder()
                        .setPoolId("-homes")
                        .setAddress(address)
                        .setHolder(RadiusConflictParty.newBuilder().setSubscriberId(holder))
                        .setReporter(RadiusConflictParty.newBuilder()
                                .setSubscriberId("bob")
                                .setSessionId(name))
                        .build();
                var conflicts = List.of(new CurrentConflicts.Conflict(POOL, report, true));
                alerts.addAll(ConflictAlerts.byAddress(conflicts, Scope.ALL));
                alerts.addAll(ConflictAlerts.byPool(conflicts));
            }
        }
        return alerts;
    }

    private static List<Alert> aboutFaults() throws IOException {
        List<Warning> warnings = Stream.of(Warning.Kind.values())
                .map(kind -> kind.about("n1", "").criticalIf(true))
                .toList();
        NodeAlerts nodes = new NodeAlerts(new LoneNode("n1"), () -> warnings, () -> false);
        List<Alert> alerts = new ArrayList<>(nodes.alerts());
        alerts.add(nodes.down("n2"));

        alerts.add(NodeAlerts.brokenLink(
                new BrokenLink(List.of(new BrokenLink.Failure("n1", "n2", BrokenLink.Port.PEER))), List.of()));
        alerts.add(QuorumAlerts.alert(1, List.of("-homes"), warnings.get(0)));
        alerts.add(CollisionAlerts.alert(POOL, new CollisionRow(5, "ann", "bob", 1), true));
        alerts.add(CollisionAlerts.count("-homes", 1));
        alerts.add(HeldGatewayAlerts.alert(
                POOL.spec(),
                POOL.spec(),
                AddressText.parseAddressOrPrefix("10.0.0.10").get()));
        nexus.ok("nexus key create portal --role=reader --expires=1d");
        Credential key = new Credential(
                "portal", Credential.Kind.API_KEY, List.of(), Role.READER, Credential.Limits.NONE, 0, 1, 2, 0);
        alerts.add(CredentialAlerts.alert(key, Instant.EPOCH));
        alerts.add(TwoAllocatorAlerts.alert(new TwoAllocators.Overlap(POOL, "old", "10.0.0.9"), true));
        UpstreamHealth unserved =
                UpstreamHealth.newBuilder().addUnservedEntries("bngs").build();
        alerts.addAll(UpstreamAlerts.of(List.of(new UpstreamSurvey.View("n1", unserved)), id -> id));
        alerts.add(CapacityAlerts.oldShareAlert(new Capacity(null, List.of(POOL), 0, 1, UnitCounts.NONE, 0)));
        alerts.add(BackupMonitor.overdue(1, 60));
        TableWait wait = TableWait.newBuilder().addAllBngs(AWKWARD_NAMES).build();
        alerts.add(LearningAlerts.awaitsTable("-homes", wait, AlertKind.Severity.WARNING));
        for (String name : AWKWARD_NAMES) {
            OptInRow row = OptInRow.of(name, Bng.named(name), 60_000, 1).usingPool();
            var pool = new OverdueTables.InPool(new OptInStatus(POOL, List.of(row), 1, null, false), row);
            alerts.add(OverdueTableAlerts.alert(new OverdueTables(name, List.of(pool), true, null), true, true));
            alerts.add(OverdueTableAlerts.alert(new PoolsWithoutTables(name, List.of("-homes")), true));
        }
        return alerts;
    }

    /** The BNG also reports slowly, has a silent path, has disproved an inference, and has every fault of a table. */
    private static BngStatus status(Bng bng, BngStatus.State state) {
        List<String> pools = AWKWARD_NAMES.contains(bng.name()) ? List.of("-homes") : List.of();
        return new BngStatus(
                List.of(bng),
                state,
                List.of(new BngStatus.InPool(POOL, 1, 1, 0, 1, 60_000, 600_000)),
                new BngEvidence(List.of(new BngEvidence.Path("node n2", 1, 1, true)), 0, 1, true, 0, 1),
                new SyncStatus(
                        1,
                        true,
                        new TableSummary(1, 0, SyncRow.Differences.NONE, 1, UnplacedSessions.NONE),
                        true,
                        1,
                        TableChecks.Shrinkage.NONE),
                new ApiUse(0, true, pools, pools, pools));
    }

    /** Returns what an operator would type for a placeholder, which the advice must explain. */
    private static String fill(String placeholder, Alert alert) {
        assertThat(alert.getAdvice()).contains(placeholder);
        return switch (placeholder) {
            case "WIDER_CIDR" -> "10.1.0.0/24";
            case "FIRST-LAST" -> "10.2.0.1-10.2.0.99";
            case "NEW_POOL" -> "new" + alert.getSubject();
            case "NEW_GROUP" -> "new-group";
            case "CIDR" -> alert.getSubject().equals("-town") ? "2001:db8:1::/56" : "10.5.0.0/24";
            case "LIST_COMMAND" -> "echo 10.0.0.250";
            case "DIRECTORY" -> "'" + dir.resolve("backup") + "'";
            case "CLUSTER_DIRECTORY" -> "'" + dir.resolve("cluster") + "'";
            default -> throw new AssertionError("The test has no value for " + placeholder);
        };
    }

    private static void requireWarning(String text) {
        if (FREES_ADDRESSES.matcher(text).find()) {
            assertThat(text).contains("in use");
        }
    }

    private static void createPool(String id, String options, int allocations) throws Exception {
        nexus.ok("nexus pool create " + options + " -- " + id);
        for (int i = 0; i < allocations; i++) {
            assertThat(nexus.post("allocations", Map.of("subscriber_id", id + i, "pool_id", id)))
                    .doesNotContain("reason");
        }
    }

    private static void startSession(String user, String bng, String id, String address) throws Exception {
        nexus.post(
                "radius/accounting?space=vrf",
                Map.of(
                        "Acct-Status-Type",
                        "Start",
                        "User-Name",
                        user,
                        "NAS-Identifier",
                        bng,
                        "Acct-Session-Id",
                        id,
                        "Framed-IP-Address",
                        address));
    }

    private record LoneNode(String selfId) implements ClusterView {
        @Override
        public ClusterPlan plan() {
            return new ClusterPlan(1, "c", List.of(), 1, 0, 2, 1, List.of(List.of(selfId), List.of(selfId)));
        }

        @Override
        public ClusterView.Liveness liveness(String nodeId) {
            return new ClusterView.Liveness(ClusterView.State.UP, 0);
        }

        @Override
        public long stalenessMillis(int segment) {
            return 0;
        }
    }
}
