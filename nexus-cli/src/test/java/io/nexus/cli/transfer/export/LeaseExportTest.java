package io.nexus.cli.transfer.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.transfer.export.RadippoolFormat.PoolKey;
import io.nexus.statemachine.model.Family;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class LeaseExportTest implements LeaseExport.Source {
    /** 2033-05-18T03:33:20Z. */
    private static final long NOW = 2_000_000_000L;

    private static final Pool HOMES = pool("homes", "10.0.0.0/29");

    private final List<Allocation.Builder> allocations = new ArrayList<>();
    private final List<Reservation> reservations = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    @Override
    public List<Reservation> reservations(String poolId) {
        return reservations;
    }

    @Override
    public void forEachAllocation(String poolId, Consumer<Allocation> visitor) {
        allocations.forEach(row -> visitor.accept(row.setPoolId(poolId).build()));
    }

    @Test
    void kea4_givesEveryAddressAClient_andCountsThePlaceholders() {
        lease("02-00-00-00-00-0A", 2);
        lease("ff:00:00:00:01:02:03", 3).setState("OFFERED");
        lease("=a,b", 4);
        reserve("MAC", "02:00:00:00:00:0b", 5);
        reserve("SUBSCRIBER", "=a,b", 4);

        String notes = export(new KeaFormat(Family.IPV4, Map.of(), NOW), HOMES);

        assertThat(lines.subList(1, lines.size()))
                .map(line -> line.substring(0, line.indexOf(",0,0,,0,{")))
                .containsExactly(
                        "10.0.0.2,02:00:00:00:00:0a,,600,2000000600,1",
                        "10.0.0.3,,ff:00:00:00:01:02:03,600,2000000600,1",
                        "10.0.0.4,,00:6e:65:78:75:73:0a:00:00:04,600,2000000600,1",
                        "10.0.0.5,02:00:00:00:00:0b,,4294967295,6294967295,1");
        assertThat(notes)
                .contains("1 allocation without a MAC", "1 offer", "1 unused reservation", "1 reservation in use");
    }

    @Test
    void kea_numbersTheSubnetsInAddressOrder_aroundTheGivenIds() {
        String notes = export(
                new KeaFormat(Family.IPV4, Map.of("high", 1L), NOW),
                pool("last", "10.2.0.0/24"),
                range("high", "10.1.0.100-10.1.0.200"),
                range("low", "10.1.0.10-10.1.0.20"),
                pool("six", "2001:db8::/48"),
                HOMES);

        assertThat(notes)
                .contains(
                        "homes (10.0.0.0/29) has subnet id 2",
                        "low (10.1.0.0/24) has subnet id 1",
                        "high (10.1.0.0/24) has subnet id 1",
                        "last (10.2.0.0/24) has subnet id 3",
                        "only IPv4: six.");
    }

    @Test
    void radippool_hasARowForEveryAllocatableAddress() {
        lease("+49 30", 2).setGatewayId("bng-1").setMac("02:00:00:00:00:0a");
        lease("o'neil", 4).setGatewayId("bng-2");
        reserve("SUBSCRIBER", "shop", 6);

        String notes = export(radippool(PoolKey.username, Map.of("bng-1", "192.0.2.1")), HOMES);

        assertThat(String.join("\n", lines.subList(1, lines.size())) + "\n").isEqualTo("""
                "homes","10.0.0.2","192.0.2.1","","02-00-00-00-00-0A","2033-05-18 05:43:20","'=2B49 30","'=2B49 30"
                "homes","10.0.0.4","","","","2033-05-18 05:43:20","o=27neil","o=27neil"
                "homes","10.0.0.6","","","","9999-12-31 00:00:00","shop","shop"
                "homes","10.0.0.3","","","","2000-01-01 00:00:00","",""
                "homes","10.0.0.5","","","","2000-01-01 00:00:00","",""
                """);
        assertThat(notes).contains("2 allocations without a NAS address", "UPDATE radippool", "%{User-Name}");
    }

    @Test
    void radippool_warnsOfAKeyThatWouldGiveTwoLinesOneAddress() {
        lease("shop", 2).setMac("02:00:00:00:00:0a");
        lease("shop", 3).setMac("02:00:00:00:00:0b").setIaid(1);
        Map<String, String> nas = Map.of("*", "192.0.2.1");

        assertThat(export(radippool(PoolKey.username, nas), HOMES)).contains("Warning: 1 allocation with the pool key");
        assertThat(export(radippool(PoolKey.mac, nas), HOMES)).doesNotContain("Warning");
    }

    @Test
    void poolsAndOptionsThatDoNotFit_areRefusedBeforeTheFirstLine() {
        Pool huge = pool("huge", "10.0.0.0/8").toBuilder().setSize(1 << 24).build();

        assertThatThrownBy(() -> export(radippool(PoolKey.mac, Map.of()), huge)).hasMessageContaining("the limit is");
        assertThatThrownBy(() -> export(radippool(PoolKey.mac, Map.of("a", "b")), HOMES))
                .hasMessageContaining("--nas a");
        assertThatThrownBy(() -> export(new KeaFormat(Family.IPV4, Map.of(), NOW), HOMES, huge))
                .hasMessageContaining("overlap");
        assertThatThrownBy(() -> export(new KeaFormat(Family.IPV4, Map.of("home", 1L), NOW), HOMES))
                .hasMessageContaining("names home,");
        assertThatThrownBy(() -> export(new KeaFormat(Family.IPV6, Map.of(), NOW), HOMES))
                .hasMessageContaining("no IPv6 pool");
        assertThat(lines).isEmpty();
    }

    private String export(LeaseFormat format, Pool... pools) {
        LeaseExport export = new LeaseExport(format, List.of(pools));
        export.write(this, lines::add);
        return String.join("\n", export.notes());
    }

    private static RadippoolFormat radippool(PoolKey key, Map<String, String> nas) {
        return new RadippoolFormat(ZoneId.of("Europe/Berlin"), key, nas, "AA-BB-CC-DD-EE-FF");
    }

    private Allocation.Builder lease(String subscriber, int host) {
        Allocation.Builder lease = Allocation.newBuilder()
                .setSubscriberId(subscriber)
                .setIp("10.0.0." + host)
                .setLastRenewed(NOW)
                .setExpiresAt(NOW + 600);
        allocations.add(lease);
        return lease;
    }

    private void reserve(String kind, String name, int host) {
        reservations.add(Reservation.newBuilder()
                .setKind(kind)
                .setName(name)
                .setIp("10.0.0." + host)
                .build());
    }

    private static Pool pool(String id, String cidr) {
        return Pool.newBuilder()
                .setSpec(PoolSpec.newBuilder().setId(id).setCidr(cidr))
                .build();
    }

    private static Pool range(String id, String range) {
        return Pool.newBuilder()
                .setSpec(PoolSpec.newBuilder().setId(id).setCidr("10.1.0.0/24").setRange(range))
                .build();
    }

    @Test
    void leaseThatIsKeptPastItsExpiryTime_getsOneMoreLeaseTime() {
        Allocation lease = Allocation.newBuilder()
                .setLastRenewed(1_000)
                .setExpiresAt(1_180)
                .build();

        assertThat(LeaseExport.withKeptLeaseExtended(lease, Instant.ofEpochSecond(1_181)))
                .isEqualTo(lease);
        assertThat(LeaseExport.withKeptLeaseExtended(lease, Instant.ofEpochSecond(5_000))
                        .getExpiresAt())
                .isEqualTo(5_180);
    }
}
