package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.source.NetworkFact.Kind.GATEWAY;
import static io.nexus.cli.transfer.source.NetworkFact.Kind.RANGE;
import static io.nexus.cli.transfer.source.NetworkFact.Kind.SUBNET;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.GroupChange;
import io.nexus.cli.transfer.ImportFiles;
import io.nexus.cli.transfer.PoolPlan;
import io.nexus.cli.transfer.proposal.PoolProposal;
import io.nexus.cli.transfer.report.PoolAdvice;
import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.server.service.pool.PoolSuggestions;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Prefix;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class PoolProposalTest {
    private static final RowPosition LINE = RowPosition.ofLine(1);

    private final List<Consumer<RowSink>> content = new ArrayList<>();
    private final Map<String, PoolSpec> existing = new HashMap<>();

    private void fact(NetworkFact.Kind kind, String addresses) {
        content.add(sink -> sink.network(NetworkFact.of(LINE, kind, addresses)));
    }

    private void range(String name, String addresses, int unitLength) {
        content.add(sink -> sink.network(new NetworkFact(LINE, RANGE, "", name, addresses, unitLength)));
    }

    private void row(String address) {
        row(address, "");
    }

    private void row(String address, String space) {
        Map<String, String> cells = Map.of("subscriber_id", address, "ip", address, "space", space);
        content.add(sink -> sink.row(new SourceRow(LINE, RowKind.ALLOCATION, cells)));
    }

    private void declined(String address) {
        content.add(sink -> sink.vacant(LINE, address, Vacancy.WITHHELD));
    }

    private void exists(PoolSpec.Builder pool) {
        existing.put(pool.getId(), pool.build());
    }

    private ImportFile read() {
        ImportFile file = new ImportFile(
                new ImportFile.Settings(Map.of(), "", false, false, null, null, "", List.of(), false),
                existing,
                Map.of());
        RowValidator sink = file.validator(false);
        sink.layout(new SourceLayout("test", Map.of("space", "VRF"), List.of(), Set.of()));
        content.forEach(part -> part.accept(sink));
        sink.finish();
        return file;
    }

    /** Adds the proposed pools to the cluster, and checks that they are valid and leave nothing to propose. */
    private PoolProposal create() {
        PoolProposal proposal = PoolProposal.of(read());
        assertThat(new PoolPlan(proposal.pools(), existing, false).conflicts()).isEmpty();
        proposal.pools().forEach(pool -> existing.put(pool.getId(), pool));
        ImportFile again = read();
        assertThat(again.problems()).isEmpty();
        assertThat(again.uncovered()).isEmpty();
        assertThat(PoolProposal.of(again).pools()).isEmpty();
        return proposal;
    }

    private List<String> commands() {
        return create().pools().stream()
                .map(pool -> command(pool).substring("pool create ".length()))
                .toList();
    }

    private static String command(PoolSpec pool) {
        return PoolSuggestions.command(pool.toBuilder().clearMetadata().build()).substring("nexus ".length());
    }

    private Set<String> allocatable(int count) {
        List<KnownPool> pools = existing.values().stream().map(KnownPool::of).toList();
        Set<String> found = new HashSet<>();
        for (int i = 0; i < count; i++) {
            Prefix address = AddressText.parseAddress(address(i)).get();
            if (pools.stream().anyMatch(pool -> pool.contains(address) && !pool.withholds(address))) {
                found.add(address(i));
            }
        }
        return found;
    }

    private static String address(int index) {
        return "10.0." + index / 256 + "." + index % 256;
    }

    private static ImportFile parse(String text) throws IOException {
        return ImportFiles.read(
                new ImportFile.Settings(Map.of(), "", false, false, null, null, "", List.of(), false), Map.of(), text);
    }

    @Test
    void keaSubnetMayHaveHostBits() throws IOException {
        ImportFile file = parse("""
                {"Dhcp4": {"subnet4": [{"subnet": "10.0.0.1/24", "pools": [{"pool": "10.0.0.10-10.0.0.20"}]}]}}
                """);

        assertThat(file.warnings()).isEmpty();
        assertThat(PoolProposal.of(file).pools()).extracting(PoolSpec::getCidr).containsExactly("10.0.0.0/24");
    }

    @Test
    void ipamAddressAtTheStartOfItsSubnetIsOneAddress() throws IOException {
        ImportFile file = parse("""
                IP Address,VRF,Status,Role,Tenant,Assigned,DNS name,Description,ID
                10.0.1.0/24,Global,Reserved,,,,,,1
                2001:db8:5::/127,Global,Active,,,,,,2
                2001:db8:5::1/127,Global,Active,,,,,,3
                """);

        assertThat(PoolProposal.of(file).pools())
                .map(pool -> command(pool))
                .containsExactly(
                        "pool create pool-10-0-1-0 --cidr 10.0.1.0/24 --range 10.0.1.0-10.0.1.0 --on-request 10.0.1.0 --ttl 3600",
                        "pool create pool-2001-db8-5 --cidr 2001:db8:5::/127 --range 2001:db8:5::-2001:db8:5::1 --on-request 2001:db8:5::/127 --prefix-length 128 --ttl 3600");
    }

    @Test
    void spacesWhoseNamesGiveOneIdCauseOneNote() {
        row("10.0.0.5", "Kunde \u00c4");
        row("10.0.0.6", "Kunde \u00c4");
        assertThat(read().summary().notes()).noneMatch(note -> note.contains("both become"));

        row("10.0.0.7", "Kunde \u00d6");
        row("10.0.0.8", "Kunde \u00d6");
        assertThat(read().summary().notes())
                .filteredOn(note -> note.contains("both become 'Kunde'"))
                .hasSize(1);
    }

    @Test
    void poolHasTheStatedRangeSubnetAndGatewayAndTheFixedAddresses() {
        range("homes", "10.0.0.10-10.0.0.200", 0);
        row("10.0.0.140");
        row("10.0.0.5");
        declined("10.0.0.77");
        fact(SUBNET, "10.0.0.0/24");
        fact(GATEWAY, "10.0.0.2");

        assertThat(commands())
                .containsExactly("homes --cidr 10.0.0.0/24 --range 10.0.0.5-10.0.0.200 --gateway 10.0.0.2"
                        + " --exclude 10.0.0.6-10.0.0.9,10.0.0.77 --on-request 10.0.0.5 --ttl 3600");
        assertThat(new PoolAdvice(read(), List.of()).unprotectedAddresses()).isEmpty();
    }

    @Test
    void namedRangesGetTheirOwnPoolsAlsoWithoutRows() {
        range("a", "10.0.0.10-10.0.0.19", 0);
        range("b", "10.0.0.20-10.0.0.29", 0);
        range("pd", "2001:db8:0:100::-2001:db8:0:f00::", 56);
        row("2001:db8:0:2000::/56");
        declined("2001:db8:0:200::");

        assertThat(commands())
                .containsExactly(
                        "a --range 10.0.0.10-10.0.0.19 --ttl 3600",
                        "b --range 10.0.0.20-10.0.0.29 --ttl 3600",
                        "pd --range 2001:db8:0:100::-2001:db8:0:fff:ffff:ffff:ffff:ffff --exclude 2001:db8:0:200::/56 --prefix-length 56 --ttl 3600",
                        "pool-2001-db8 --range 2001:db8:0:2000::-2001:db8:0:20ff:ffff:ffff:ffff:ffff --on-request 2001:db8:0:2000::/56 --prefix-length 56 --ttl 3600");
    }

    @Test
    void rangeAboveThePoolLimitIsCut() {
        fact(SUBNET, "2001:db8::/64");
        range("v6", "2001:db8::/80", 0);
        row("2001:db8::7:0:1");

        assertThat(commands())
                .containsExactly(
                        "v6-1 --cidr 2001:db8::/64 --range 2001:db8::1-2001:db8::ffff:ffff --prefix-length 128 --ttl 3600",
                        "v6-2 --cidr 2001:db8::/64 --range 2001:db8::7:0:1-2001:db8::7:0:1 --on-request 2001:db8::7:0:1"
                                + " --prefix-length 128 --ttl 3600");
    }

    @Test
    void guessedPoolProtectsGatewaysAndDeclinedAddresses() {
        row("10.0.0.20");
        declined("10.0.0.20");
        declined("10.0.0.30");
        fact(GATEWAY, "10.0.0.254");
        fact(GATEWAY, "10.0.0.253");

        assertThat(commands())
                .singleElement()
                .asString()
                .startsWith("pool-10-0-0-0 --cidr 10.0.0.0/24 --range 10.0.0.20-10.0.0.20 --gateway 10.0.0.254");
        assertThat(allocatable(256)).containsExactly("10.0.0.20");
    }

    @Test
    void tooManyExclusionsAroundFixedAddressesSplitThePool() {
        fact(SUBNET, "10.0.0.0/16");
        range("homes", address(2), 0);
        Set<String> fixed = new HashSet<>();
        for (int i = 1; i <= 1100; i++) {
            fixed.add(address(2 * i));
        }
        fixed.forEach(this::row);

        PoolProposal proposal = create();

        assertThat(proposal.pools()).extracting(PoolSpec::getExclusionsCount).containsExactly(767, 331);
        assertThat(proposal.changes().groups())
                .containsExactly(new GroupChange("homes", List.of(), List.of("homes-2", "homes-1")));
        assertThat(allocatable(2400)).isEqualTo(fixed);
    }

    @Test
    void tooManyDeclinedAddressesSplitAPool() {
        range("homes", address(2) + "-" + address(4094), 0);
        row(address(3));
        row(address(4001));
        Set<String> declined = new HashSet<>();
        for (int i = 2; i <= 1100; i++) {
            declined.add(address(2 * i));
        }
        declined.forEach(this::declined);

        assertThat(create().pools()).hasSize(2);
        Set<String> allocatable = allocatable(4096);
        assertThat(allocatable).hasSize(4093 - declined.size());
        assertThat(allocatable.removeAll(declined)).isFalse();
    }

    @Test
    void rowWithAnEmptySpaceGoesToTheDefaultSpace() {
        row("10.0.0.5", "");
        row("10.0.0.5", "red");

        assertThat(create().pools()).extracting(PoolSpec::getSpace).containsExactly("", "red");
    }

    @Test
    void rowThatHoldsTheGatewayConflicts() {
        fact(SUBNET, "10.0.0.0/24");
        fact(GATEWAY, "10.0.0.1");
        row("10.0.0.1");
        row("10.0.0.9");

        create();

        assertThat(allocatable(256)).containsExactly("10.0.0.9");
        assertThat(read().rows().get(0).reason()).isEqualTo("NOT_ALLOCATABLE");
    }

    @Test
    void existingPoolThatMayAllocateAGatewayGetsOneRemedy() {
        exists(PoolSpec.newBuilder().setId("net").setCidr("10.0.0.0/24").addExclusions("10.0.0.99"));
        fact(GATEWAY, "10.0.0.2");
        fact(GATEWAY, "10.0.0.3");
        declined("10.0.0.50");

        List<String> lines = new PoolAdvice(read(), List.of()).unprotectedAddresses();

        assertThat(lines.get(0)).startsWith("Warning: Pool net may allocate 10.0.0.2 and 1 other address");
        assertThat(lines).endsWith("  nexus pool update net --gateway 10.0.0.2 --exclude 10.0.0.99,10.0.0.3,10.0.0.50");
    }

    @Test
    void unreadableFactCausesAWarning() {
        fact(GATEWAY, "router.example");

        assertThat(read().warnings()).singleElement().asString().contains("gateway in line 1");
    }

    @Test
    void newPoolsAllocateExactlyTheDynamicAndHeldAddresses() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            content.clear();
            existing.clear();
            Set<String> expected = new HashSet<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                int first = random.nextInt(400);
                int last = first + random.nextInt(112);
                range(random.nextBoolean() ? "" : "r" + i, address(first) + "-" + address(last), 0);
                for (int index = first; index <= last; index++) {
                    expected.add(address(index));
                }
            }
            Set<String> gateways = new HashSet<>();
            for (int base : new int[] {0, 256}) {
                String gateway = address(base + 1 + random.nextInt(254));
                String declined = address(base + random.nextInt(256));
                fact(SUBNET, address(base) + "/24");
                fact(GATEWAY, gateway);
                declined(declined);
                gateways.add(gateway);
                expected.removeAll(List.of(address(base), address(base + 255), gateway, declined));
            }
            random.ints(20, 0, 600)
                    .distinct()
                    .mapToObj(PoolProposalTest::address)
                    .forEach(address -> {
                        if (!gateways.contains(address)) {
                            row(address);
                            expected.add(address);
                        }
                    });

            create();

            assertThat(allocatable(768)).as("seed %d", seed).isEqualTo(expected);
        }
    }

    @Test
    void nameThatNeedsMorePoolsThanAGroupCanHaveIsRefusedInThePlan() {
        int poolsMax = GroupEntry.poolsMax(FeatureLevel.LOWEST_SERVED);
        for (int i = 0; i < 2 * poolsMax; i++) {
            range(i % 2 == 0 ? "homes" : "shops", address(i), 0);
        }
        assertThat(PoolProposal.of(read()).changes().refusals()).isEmpty();

        range("homes", address(2 * poolsMax), 0);

        assertThat(PoolProposal.of(read()).changes().refusals())
                .singleElement()
                .asString()
                .contains(poolsMax + 1 + " pools");
    }

    @Test
    void statedGatewayWinsOverAnEarlierAddressOfTheRouter() {
        fact(SUBNET, "10.0.0.0/24");
        range("homes", "10.0.0.1-10.0.0.3", 0);
        fact(NetworkFact.Kind.ROUTER, "10.0.0.2");
        fact(GATEWAY, "10.0.0.1");

        assertThat(commands()).singleElement().asString().contains("--gateway 10.0.0.1");
        assertThat(allocatable(256)).containsExactly("10.0.0.3");
    }

    @Test
    void linkPrefixOfOneAddressGetsAPoolWithItsAttribute() throws IOException {
        ImportFile file = parse("username | ip6\n---+---\nann | 2001:db8:1::/128\n");

        assertThat(PoolProposal.of(file).pools())
                .extracting(PoolSpec::getRadiusAttribute)
                .containsExactly("Framed-IPv6-Prefix");
    }

    @Test
    void manyRowsWithoutBoundsShareOnePool() {
        Set<String> fixed = new HashSet<>();
        for (int i = 0; i < 1024; i += 3) {
            fixed.add(address(i));
        }
        fixed.forEach(this::row);

        assertThat(create().pools()).extracting(PoolSpec::getId).containsExactly("pool-10-0-0-0");
        assertThat(allocatable(1024)).isEqualTo(fixed);
    }
}
