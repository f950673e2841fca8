package io.nexus.cli.doctor;

import static io.nexus.cli.doctor.Finding.Severity.FAILURE;
import static io.nexus.cli.doctor.Finding.Severity.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.CertificateSummary;
import io.nexus.api.v1.DiskProbe;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.api.v1.NodeReport;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.PortProbe;
import io.nexus.api.v1.PortProbe.Port;
import io.nexus.api.v1.PortProbe.Result;
import io.nexus.api.v1.RadiusDrops;
import io.nexus.api.v1.RadiusSender;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.WarningDetail;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.doctor.Finding.Check;
import io.nexus.cli.doctor.Finding.Severity;
import io.nexus.cli.doctor.NodeSurvey.CallError;
import io.nexus.cli.doctor.NodeSurvey.ClockOffset;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.server.mapping.ClusterMapper;
import io.nexus.statemachine.model.FeatureLevel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test damages the survey of a healthy three-node cluster. */
final class DiagnosisTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final long GIB = 1L << 30;

    private final Node n1 = new Node("n1");
    private final Node n2 = new Node("n2");
    private final Node n3 = new Node("n3");
    private final List<Node> nodes = new ArrayList<>(List.of(n1, n2, n3));
    private final ListAlertsResponse.Builder alerts = ListAlertsResponse.newBuilder();

    @Test
    void faultTolerance_countsRunningVoters_withoutSingleReplicaSegments() {
        n1.status.addSegmentsBuilder().setSegment(2).addMembers("n1").setPools(1);
        assertThat(FaultTolerance.of(diagnose().survey()))
                .isEqualTo(new FaultTolerance(
                        1, "The cluster survives the loss of any 1 node, except for its single-replica pools.", ""));
        stop(n3);
        assertThat(FaultTolerance.of(diagnose().survey()).nodes()).isZero();
        stop(n2);
        assertThat(FaultTolerance.of(diagnose().survey())).isNull();
    }

    @Test
    void fiveNodesWithThreeVoters_getTheCommandThatRaisesThem() {
        nodes.addAll(List.of(new Node("n4"), new Node("n5")));
        assertThat(DiagnosisJson.of(diagnose()).at("/outlasts/action").asText()).contains("NEXUS_REPLICATION=5");
        nodes.forEach(node -> node.status.getSegmentsBuilder(0).addMembers("n4").addMembers("n5"));
        assertThat(FaultTolerance.of(diagnose().survey()))
                .isEqualTo(new FaultTolerance(2, "The cluster survives the loss of any 2 nodes.", ""));
    }

    @Test
    void collisionFails_andAFullPoolWarns() {
        alerts.addAlertsBuilder()
                .setKind("ADDRESS_COLLISION")
                .setSeverity("CRITICAL")
                .setSummary("10.0.0.2");
        assertThat(only(FAILURE, Check.ALERTS).problem()).contains("10.0.0.2");
        alerts.getAlertsBuilder(0).setKind("POOL_FULL").setSummary("homes");
        assertThat(only(WARNING, Check.ALERTS).problem()).contains("homes");
    }

    @Test
    void healthyCluster_hasNoFindings() {
        assertThat(diagnose().findings()).isEmpty();
        assertThat(diagnose().exitCode(true)).isEqualTo(ExitCode.OK);
    }

    @Test
    void stoppedNode_isOneFindingDespiteItsPortsAndTheWarningsOfItsPeers() {
        stop(n3);
        warn(
                n1,
                "NODE_UNREACHABLE",
                "n3",
                "node n3 does not answer: segments [0] (0 is the meta group) are under-replicated");

        assertThat(only(FAILURE, Check.NODES).nodes()).containsExactly("n3");
        assertThat(diagnose().exitCode(false)).isEqualTo(ExitCode.VIOLATED);
    }

    @Test
    void twoStoppedNodes_loseTheQuorum() {
        stop(n2);
        stop(n3);
        warn(n1, Kind.NO_MAJORITY.of("no majority without n2, n3").withUnavailableSegments(List.of(0, 1)));

        assertThat(diagnose().findings())
                .extracting(Finding::check)
                .containsExactly(Check.NODES, Check.NODES, Check.QUORUM);
        assertThat(diagnose().findings().get(2).problem()).contains("no majority without n2, n3");
    }

    @Test
    void noRespondingNode_isUnavailable() {
        nodes.forEach(this::stop);

        assertThat(diagnose().exitCode(false)).isEqualTo(ExitCode.UNAVAILABLE);
    }

    @Test
    void segmentWithoutLeaderInAnyView_fails() {
        n1.status.getSegmentsBuilder(0).clearOwner();
        assertThat(diagnose().findings()).isEmpty();

        nodes.forEach(node -> node.status.getSegmentsBuilder(0).clearOwner());
        assertThat(only(FAILURE, Check.QUORUM).problem()).contains("segment meta has no leader");
    }

    @Test
    void unusedSegmentWithoutLeader_isNoFinding() {
        nodes.forEach(node -> node.status.addSegments(
                SegmentStatus.newBuilder().setSegment(4).addMembers("lost").setCondition("unused")));

        assertThat(diagnose().findings()).isEmpty();
    }

    @Test
    void nodeThatOnlyItsPeersReach_isNotDown() {
        n3.grpc = Result.NO_RESPONSE;

        assertThat(only(FAILURE, Check.PORTS).problem()).startsWith("This machine cannot reach the gRPC port of n3");
    }

    @Test
    void raftPortBlockedInOneDirection_namesThatDirection() {
        n1.probe(Port.RAFT, n2).setResult(Result.NO_RESPONSE);

        assertThat(only(FAILURE, Check.PORTS).action()).startsWith("Allow TCP from n1 to n2:RAFT");
    }

    @Test
    void nodeOutsideTheCluster_showsItsReasonsButNotItsClosedRaftPort() {
        n3.status.clearClusterId().clearSegments().setReady(false).addNotReadyBecause("no reply from peer n9:9002");
        n3.report.setFeatureLevel(0);
        n1.probe(Port.RAFT, n3).setResult(Result.REFUSED);

        assertThat(only(FAILURE, Check.NODES).problem()).contains("Not in a cluster yet: n3", "n9:9002");
    }

    @Test
    void nodeOfAnotherCluster_fails() {
        n3.status.setClusterId("other");

        assertThat(only(FAILURE, Check.NODES).nodes()).containsExactly("n3");
    }

    @Test
    void freeSpace_countsBytesAndOnSmallerDisksThePercentage() {
        DiskProbe.Builder disk = n1.report.getDiskBuilder();
        disk.setTotalBytes(4000 * GIB).setFreeBytes(21 * GIB);
        assertThat(diagnose().findings()).isEmpty();

        disk.setTotalBytes(100 * GIB).setFreeBytes(9 * GIB);
        assertThat(only(WARNING, Check.DISK).problem()).contains("9.0 GiB free of 100.0 GiB");

        disk.setTotalBytes(GIB).setFreeBytes(GIB / 8);
        assertThat(only(FAILURE, Check.DISK).problem()).contains("128 MiB free");
    }

    @Test
    void slowOrFailingFsync_warnsThenFails() {
        DiskProbe.Builder disk = n1.report.getDiskBuilder().setFsyncMedianMicros(11_000);
        assertThat(only(WARNING, Check.DISK).problem()).contains("11.0 ms");

        disk.setFsyncMedianMicros(251_000);
        assertThat(only(FAILURE, Check.DISK).problem()).contains("251.0 ms");

        disk.clear().setFailure("Input/output error");
        assertThat(only(FAILURE, Check.DISK).problem()).contains("Input/output error");
    }

    @Test
    void nodeClock_isJudgedByItsOwnLimitsBeyondTheMeasurementError() {
        n2.clock = new ClockOffset(900, 600);
        assertThat(diagnose().findings()).isEmpty();

        n2.clock = new ClockOffset(900, 5);
        warn(n2, "CLOCK_OFFSET", "n2", "this node's clock is 901 ms ahead of the median of the cluster's clocks");
        assertThat(only(WARNING, Check.CLOCKS).problem()).contains("n2 is 900 ms ahead");

        n2.report.putSettings("limits.clock_offset_max", "800ms");
        assertThat(only(FAILURE, Check.CLOCKS).nodes()).containsExactly("n2");
    }

    @Test
    void callerClock_isNotBlamedOnTheNodes() {
        nodes.forEach(node -> node.clock = new ClockOffset(60_000, 5));

        assertThat(only(WARNING, Check.CLOCKS).problem()).startsWith("This machine's clock is 60000 ms behind");
    }

    @Test
    void clockOffset_excludesTheTimeOfTheProbes() {
        NodeReport report = NodeReport.newBuilder()
                .setReceivedAtMs(5_010)
                .setSentAtMs(8_010)
                .build();

        assertThat(ClockOffset.of(0, report, 3_020)).isEqualTo(new ClockOffset(5_000, 11));
    }

    @Test
    void warning_isAFailureIfItIsCritical_andItsRemedyIsTheAction() {
        Warning expiry = Kind.CERTIFICATE_EXPIRY.about("n2", "CN=leaf expires").withRemedy("Renew it.");
        warn(n2, expiry);
        assertThat(only(WARNING, Check.CERTIFICATES))
                .extracting(Finding::problem, Finding::action)
                .containsExactly("Reported by n2: CN=leaf expires.", "Renew it.");

        n2.status.clearWarningDetails();
        warn(n2, expiry.criticalIf(true));
        assertThat(only(FAILURE, Check.CERTIFICATES).nodes()).containsExactly("n2");
    }

    @Test
    void stoppedNodeWithSingleReplicaPools_isAlsoAQuorumFailure() {
        stop(n3);
        warn(n1, Kind.NODE_UNREACHABLE.about("n3", "only n3 serves segment 4").withUnavailableSegments(List.of(4)));

        assertThat(diagnose().findings()).extracting(Finding::check).containsExactly(Check.NODES, Check.QUORUM);
    }

    @Test
    void differentCasOrCrls_nameTheOddNode() {
        n1.report.addCertificates(certificate("ca", "next", 999));
        assertThat(only(WARNING, Check.CERTIFICATES).problem()).contains("next+root on n1; root on n2, n3");

        n1.report.removeCertificates(1);
        n3.report.addCrlSha256("abcd");
        assertThat(only(WARNING, Check.CERTIFICATES).nodes()).containsExactly("n3");
    }

    @Test
    void differentVersions_warn() {
        n2.status.setVersion("2.0");

        assertThat(only(WARNING, Check.VERSIONS).nodes()).containsExactly("n2");
    }

    @Test
    void driftedSetting_isAWarningThatOnlyStrictModeFails() {
        n2.report.putSettings("clset.peer_ttl", "1m").putSettings("only.in_newer_version", "1");

        assertThat(only(WARNING, Check.SETTINGS).problem())
                .isEqualTo("clset.peer_ttl differs: 30s on n1, n3; 1m on n2.");
        assertThat(diagnose().exitCode(false)).isEqualTo(ExitCode.OK);
        assertThat(diagnose().exitCode(true)).isEqualTo(ExitCode.VIOLATED);
    }

    @Test
    void warningOfSeveralNodes_isQuotedOnce() {
        nodes.forEach(node -> warn(node, "INSECURE_CONFIGURATION", node.name, "security.auth is off"));

        assertThat(only(WARNING, Check.SECURITY).problem()).isEqualTo("Reported by n1, n2, n3: security.auth is off.");
    }

    @Test
    void refusedCredentials_areAFindingUnlessNoNodeAcceptsThem() {
        n1.error = new CallError(true, "unknown key");
        assertThat(only(FAILURE, Check.NODES).action()).contains("admin");
        assertThat(diagnose().survey().denial()).isEmpty();

        nodes.forEach(node -> node.error = new CallError(true, "unknown key"));
        assertThat(diagnose().survey().denial()).contains("unknown key");
    }

    @Test
    void expiringCredential_isOneSecurityFinding() {
        nodes.forEach(node -> warn(node, Kind.CREDENTIAL_EXPIRY.name(), "", "expiry"));

        assertThat(only(WARNING, Check.SECURITY).problem()).endsWith(": expiry.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NO_MAJORITY            | FAILURE | QUORUM
            NODE_UNREACHABLE       | WARNING | NODES
            CLOCK_OFFSET           | WARNING | CLOCKS
            UPGRADE_NOT_FINALIZED  | WARNING | VERSIONS
            PEER_TLS_FAILED        | WARNING | PORTS
            CERTIFICATE_EXPIRY     | WARNING | CERTIFICATES
            TLS_FILES              | WARNING | CERTIFICATES
            INSECURE_CONFIGURATION | WARNING | SECURITY
            DISK_STALLED           | WARNING | WARNINGS
            """)
    void warning_isFiledByItsKind(Kind kind, Severity severity, Check check) {
        warn(n1, kind.name(), "", "any wording");

        assertThat(only(severity, check).problem()).isEqualTo("Reported by n1: any wording.");
    }

    @Test
    void warningOfAnUnknownKind_isQuotedWithoutMatchingItsText() {
        warn(n1, "FROM_A_NEWER_NODE", "", "segments [1] have no majority");

        assertThat(only(WARNING, Check.WARNINGS).problem()).contains("have no majority");
    }

    @Test
    void typedWarning_isOmittedOnlyIfAFindingNamesItsNode() {
        stop(n3);
        warn(n1, "NODE_UNREACHABLE", "n3", "about the stopped node");
        assertThat(only(FAILURE, Check.NODES).nodes()).containsExactly("n3");

        warn(n1, "NODE_UNREACHABLE", "n2", "about a running node");
        assertThat(diagnose().findings())
                .hasSize(2)
                .last()
                .extracting(Finding::problem)
                .isEqualTo("Reported by n1: about a running node.");
    }

    @Test
    void typedWarningsThatRepeatFindings_areOmitted() {
        n1.probe(Port.PEER, n2).setResult(Result.TLS_FAILED);
        n2.clock = new ClockOffset(9_000, 5);
        List<Finding> withoutWarnings = diagnose().findings();

        warn(n1, "PEER_TLS_FAILED", "n2", "handshake");
        warn(n2, "CLOCK_OFFSET", "n2", "clock");

        assertThat(diagnose().findings()).isEqualTo(withoutWarnings);
    }

    private static void warn(Node reporter, Warning warning) {
        reporter.status.addWarningDetails(ClusterMapper.detail(warning));
    }

    private static void warn(Node reporter, String kind, String nodeId, String message) {
        reporter.status
                .addWarnings(message)
                .addWarningDetails(WarningDetail.newBuilder()
                        .setKind(kind)
                        .setNodeId(nodeId)
                        .setMessage(message));
    }

    @Test
    void radiusClients_areComparedAmongTheNodesThatServeRadius() {
        for (Node node : nodes) {
            node.report.putSettings("radius.acct_addr", "set");
            node.report.addRadiusClientsBuilder().setName("bngs").putSettings("mode", "proxy");
        }
        assertThat(diagnose().findings()).isEmpty();

        n2.report.getRadiusClientsBuilder(0).putSettings("mode", "shadow");
        assertThat(only(WARNING, Check.RADIUS).nodes()).containsExactly("n2");
        assertThat(only(WARNING, Check.RADIUS).problem()).startsWith("The key mode of the RADIUS client bngs differs");

        n2.report.clearRadiusClients();
        assertThat(only(WARNING, Check.RADIUS).problem()).contains("missing on n2");

        n2.report.putSettings("radius.acct_addr", "empty");
        assertThat(only(WARNING, Check.SETTINGS).nodes()).containsExactly("n2");
    }

    @Test
    void radiusSecretOfOneNode_isOneFailure() {
        for (Node node : nodes) {
            node.report.putSettings("radius.acct_addr", "set");
            node.report
                    .addRadiusClientsBuilder()
                    .setName("bngs")
                    .addAllOtherSecretNodeIds(node.name.equals("n2") ? List.of("n1", "n3") : List.of("n2"));
        }

        assertThat(only(FAILURE, Check.RADIUS).nodes()).containsExactly("n2");
    }

    @Test
    void recentDrops_giveOneWarningForACause() {
        RadiusDrops.Builder drops =
                RadiusDrops.newBuilder().setCause("unknown_source").setAdvice("Add it.");
        RadiusSender quiet =
                RadiusSender.newBuilder().setAddress("192.0.2.1").setPackets(9).build();
        assertThat(diagnose(quiet).findings()).isEmpty();

        Diagnosis diagnosis = diagnose(
                quiet,
                RadiusSender.newBuilder()
                        .setAddress("10.0.0.1")
                        .addDrops(drops.setCount(1))
                        .build(),
                RadiusSender.newBuilder()
                        .setAddress("127.0.0.1")
                        .addDrops(drops.setCount(5))
                        .build());

        assertThat(diagnosis.findings()).singleElement().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(WARNING);
            assertThat(finding.problem()).endsWith("unknown_source from 127.0.0.1 and 1 more.");
            assertThat(finding.action()).startsWith("Add it.");
        });
    }

    @Test
    void peerListsThatLackAMember_areOneWarning() {
        nodes.get(0).report.addUnlistedPeers("n3:9002");
        nodes.get(1).report.addUnlistedPeers("n3:9002");

        assertThat(only(WARNING, Check.SETTINGS).problem())
                .isEqualTo("cluster.peers lacks the member n3:9002 on n1, n2.");
    }

    private Diagnosis diagnose(RadiusSender... senders) {
        return Diagnosis.of(new Survey(
                nodes.stream().map(Node::survey).toList(),
                NOW,
                List.of(new ClusterFacts(List.of(1), alerts.build(), "")),
                List.of(senders)));
    }

    private Finding only(Severity severity, Check check) {
        List<Finding> findings = diagnose().findings();
        assertThat(findings).hasSize(1).allMatch(finding -> finding.severity() == severity && finding.check() == check);
        return findings.get(0);
    }

    private void stop(Node stopped) {
        stopped.grpc = Result.REFUSED;
        nodes.stream()
                .flatMap(node -> node.report.getPortsBuilderList().stream())
                .filter(probe -> probe.getNodeId().equals(stopped.name))
                .forEach(probe -> probe.setResult(Result.REFUSED));
    }

    private static CertificateSummary certificate(String usage, String name, int daysLeft) {
        return CertificateSummary.newBuilder()
                .setUsage(usage)
                .setSubject("CN=" + name)
                .setSha256(name)
                .setExpiresAtMs(NOW.plus(Duration.ofDays(daysLeft)).toEpochMilli())
                .build();
    }

    /** A healthy node whose name is also its id. */
    private static final class Node {
        final String name;
        final StatusResponse.Builder status = StatusResponse.newBuilder()
                .setClusterId("cluster")
                .setVersion("1.0")
                .setReady(true)
                .addSegments(SegmentStatus.newBuilder().setOwner("n1").addAllMembers(NAMES));
        final NodeReport.Builder report = NodeReport.newBuilder()
                .setFeatureLevel(FeatureLevel.HIGHEST)
                .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                .setDisk(DiskProbe.newBuilder().setTotalBytes(100 * GIB).setFreeBytes(50 * GIB))
                .addCertificates(certificate("ca", "root", 999))
                .putSettings("clset.peer_ttl", "30s");
        Result grpc = Result.OK;
        ClockOffset clock = new ClockOffset(0, 5);
        CallError error;

        Node(String name) {
            this.name = name;
            for (String other : NAMES) {
                for (Port port : other.equals(name) ? List.<Port>of() : List.of(Port.PEER, Port.RAFT)) {
                    report.addPorts(PortProbe.newBuilder()
                            .setPort(port)
                            .setAddress(other + ":" + port)
                            .setNodeId(other)
                            .setResult(Result.OK));
                }
            }
        }

        PortProbe.Builder probe(Port port, Node target) {
            return report.getPortsBuilderList().stream()
                    .filter(probe ->
                            probe.getPort() == port && probe.getNodeId().equals(target.name))
                    .findFirst()
                    .orElseThrow();
        }

        NodeSurvey survey() {
            boolean reports = grpc == Result.OK && error == null;
            return new NodeSurvey(
                    NodeStatus.newBuilder().setNodeId(name).setName(name).build(),
                    List.of(PortProbe.newBuilder()
                            .setPort(Port.GRPC)
                            .setAddress(name + ":9000")
                            .setResult(grpc)
                            .build()),
                    grpc == Result.OK ? status.build() : null,
                    reports ? report.build() : null,
                    reports ? clock : null,
                    error);
        }
    }
}
