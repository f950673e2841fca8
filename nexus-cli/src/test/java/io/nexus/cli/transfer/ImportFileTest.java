package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.HoldPolicy;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.table.DelimitedRow;
import io.nexus.cli.transfer.table.DelimitedText;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cli.transfer.validation.RowCounts.Omission;
import io.nexus.server.mapping.CsvLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What an export writes is read back, what other tools write is understood, what is wrong is named. */
class ImportFileTest {
    private static final PoolSpec V4 = PoolSpec.newBuilder()
            .setId("v4")
            .setCidr("10.0.0.0/24")
            .setPrefixLength(32)
            .setGateway("10.0.0.1")
            .addExclusions("10.0.0.10-10.0.0.20")
            .addDns("10.0.0.53")
            .addDns("2001:db8::53")
            .setSpace("default")
            .setDefaultTtlSeconds(3_600)
            .putMetadata("city", "Graz; \\west, =a")
            .putMetadata("a", "1")
            .setHoldPolicy(HoldPolicy.HOLD_POLICY_STRICT)
            .setHoldSeconds(0)
            .setQuarantineSeconds(60)
            .setDraining(true)
            .build();
    private static final PoolSpec V6 = PoolSpec.newBuilder()
            .setId("v6")
            .setCidr("2001:db8::/40")
            .setPrefixLength(56)
            .build();
    private static final Allocation LEASE = Allocation.newBuilder()
            .setPoolId("v4")
            .setSubscriberId("olt-1/1:7")
            .setIp("10.0.0.7")
            .setPrefixLength(32)
            .setAllocType(AllocType.ALLOC_TYPE_STICKY)
            .setMac("02:00:00:00:00:07")
            .setExpiresAt(1_900_000_000)
            .setGeneration(3)
            .setGatewayId("bng-1")
            .setCircuitId("eth 1/2,3 \"x\"")
            .build();
    private static final Allocation PREFIX = Allocation.newBuilder()
            .setPoolId("v6")
            .setSubscriberId("olt-1/1:7")
            .setIp("2001:db8:0:100::")
            .setPrefixLength(56)
            .setAllocType(AllocType.ALLOC_TYPE_PERMANENT)
            .setDuid("00030001020000000007")
            .setIaid(-1)
            .build();

    private static ImportFile read(String text, Map<String, PoolSpec> known, String... columns) throws IOException {
        Map<String, String> named = columns.length == 0 ? Map.of() : Map.of(columns[0], columns[1]);
        return read(text, known, new ImportFile.Settings(named, "v4", true, false, null, null, "", List.of(), false));
    }

    private static ImportFile read(String text, Map<String, PoolSpec> known, ImportFile.Settings settings)
            throws IOException {
        ImportFile file = ImportFiles.read(settings, known, text);
        return file;
    }

    private static long withoutHolder(ImportFile file) {
        return file.counts().of(Omission.FREE) + file.counts().skipped().getOrDefault(ImportFile.NO_SUBSCRIBER, 0L);
    }

    private static String export(ExportWriter.Format format, List<PoolSpec> pools, List<Allocation> allocations) {
        StringWriter text = new StringWriter();
        try (PrintWriter out = new PrintWriter(text)) {
            ExportWriter export = new ExportWriter(out, format);
            export.header(allocations.isEmpty() ? ExportWriter.Kind.POOL : ExportWriter.Kind.ALLOCATION);
            pools.forEach(export::pool);
            allocations.forEach(export::allocation);
        }
        return text.toString();
    }

    private static void assertSame(ImportRow row, Allocation exported) {
        Allocation expected = exported.toBuilder()
                .clearIp()
                .clearPrefixLength()
                .clearGeneration()
                .build();
        assertThat(row.allocation()).isEqualTo(expected);
        assertThat(row.address()).isEqualTo(exported.getIp() + "/" + exported.getPrefixLength());
    }

    @Test
    void export_isReadBackAsTheSame() throws IOException {
        ImportFile file = read(export(ExportWriter.Format.jsonl, List.of(V4, V6), List.of(LEASE, PREFIX)), Map.of());

        assertThat(file.problems()).isEmpty();
        assertThat(file.pools()).containsOnly(Map.entry("v4", V4), Map.entry("v6", V6));
        assertSame(file.rows().get(0), LEASE);
        assertSame(file.rows().get(1), PREFIX);
    }

    @Test
    void csv_isReadBackAsTheSame() throws IOException {
        ImportFile pools = read(export(ExportWriter.Format.csv, List.of(V4, V6), List.of()), Map.of());
        ImportFile rows =
                read(export(ExportWriter.Format.csv, List.of(), List.of(LEASE, PREFIX)), Map.of("v4", V4, "v6", V6));

        assertThat(pools.pools()).containsOnly(Map.entry("v4", V4), Map.entry("v6", V6));
        assertThat(rows.problems()).isEmpty();
        assertSame(rows.rows().get(0), LEASE);
        assertSame(rows.rows().get(1), PREFIX);
    }

    @ParameterizedTest
    @EnumSource(ExportWriter.Format.class)
    void nothing_isReadAsNothing(ExportWriter.Format format) throws IOException {
        assertThat(read(export(format, List.of(), List.of()), Map.of()).rows()).isEmpty();
        assertThat(read("", Map.of()).problems()).isEmpty();
    }

    @Test
    void csv_ofAnotherTool_isReadByTheNamesOfItsColumns() throws IOException {
        String text = "\ufeffId,FramedIPAddress,UserName,NASIPAddress,expiry_time\n"
                + "1,10.0.0.7,walter,192.0.2.1,2030-01-01 00:00:00+00:00\n"
                + "2,10.0.0.8,,,\n\n"
                + "3,10.0.0.9,jane,,\n";

        ImportFile file = read(text, Map.of("v4", V4));
        ImportFile mapped = read("Kunde,ip\nwalter,10.0.0.7\n", Map.of("v4", V4), "subscriber_id", "kunde");

        assertThat(file.problems()).isEmpty();
        assertThat(withoutHolder(file)).isEqualTo(1);
        assertThat(file.rows()).extracting(ImportRow::line).containsExactly(2L, 5L);
        assertThat(file.rows().get(0).allocation().getGatewayId()).isEqualTo("192.0.2.1");
        assertThat(file.rows().get(0).allocation().getExpiresAt()).isEqualTo(1_893_456_000);
        assertThat(mapped.rows())
                .extracting(row -> row.allocation().getSubscriberId())
                .containsExactly("walter");
    }

    /** As psql -c "\\copy radippool to radippool.csv csv header" writes it. */
    private static final String RADIPPOOL =
            "id,pool_name,framedipaddress,nasipaddress,pool_key,calledstationid,callingstationid,expiry_time,username\n"
                    + "1,v4,10.0.0.2,192.0.2.1,17,\"\",02-00-00-00-00-02,2032-01-01 10:00:00,walter\n"
                    + "2,v4,10.0.0.3,\"\",0,\"\",\"\",2025-06-01 09:59:59,\"\"\n"
                    + "3,v4,10.0.0.4,\"\",0,\"\",\"\",2025-06-01 09:59:59,\n"
                    + "4,v4,10.0.0.5,192.0.2.1,18,\"\",02-00-00-00-00-05,infinity,office\n"
                    + "5,v4,10.0.0.6,192.0.2.1,19,\"\",02-00-00-00-00-06,2032-07-01 10:00:00.25,jane\n"
                    + "6,v4,10.0.0.7,192.0.2.1,20,\"\",02-00-00-00-00-07,2032-10-31 02:30:00,night\n"
                    + "7,v4,10.0.0.8,192.0.2.1,21,\"\",02-00-00-00-00-08,2032-01-01 10:00:00+00,zoned\n";

    @ParameterizedTest
    @CsvSource({
        "Europe/Berlin, 2032-01-01T09:00:00Z, 2032-07-01T08:00:01Z, 2032-10-31T01:30:00Z",
        "UTC, 2032-01-01T10:00:00Z, 2032-07-01T10:00:01Z, 2032-10-31T02:30:00Z",
        "-03:00, 2032-01-01T13:00:00Z, 2032-07-01T13:00:01Z, 2032-10-31T05:30:00Z"
    })
    void radippool_isReadInTheZoneThatIsNamed_andNoLeaseEndsEarly(
            ZoneId zone, Instant walter, Instant jane, Instant night) throws IOException {
        ImportFile file = read(
                RADIPPOOL,
                Map.of("v4", V4),
                new ImportFile.Settings(Map.of(), "", true, false, zone, null, "", List.of(), false));

        assertThat(file.problems()).isEmpty();
        assertThat(withoutHolder(file)).isEqualTo(2);
        assertThat(file.rows())
                .extracting(
                        row -> row.allocation().getSubscriberId(),
                        row -> row.allocation().getExpiresAt())
                .containsExactly(
                        tuple("walter", walter.getEpochSecond()),
                        tuple("office", 0L),
                        tuple("jane", jane.getEpochSecond()),
                        tuple("night", night.getEpochSecond()),
                        tuple("zoned", Instant.parse("2032-01-01T10:00:00Z").getEpochSecond()));
        assertThat(file.rows().get(1).allocation().getAllocType()).isEqualTo(AllocType.ALLOC_TYPE_PERMANENT);
    }

    /** FreeRADIUS leaves a free address the name of its last user. */
    @Test
    void leaseThatIsOver_isLeftOut_whateverItsOwnerAndItsAddressHaveNow() throws IOException {
        ImportFile file = read(
                "framedipaddress,username,expiry_time\n"
                        + "10.0.0.2,walter,2025-06-01T10:00:00Z\n"
                        + "10.0.0.3,walter,2099-06-01T10:00:00Z\n"
                        + "10.0.0.4,walter,2025-07-01T10:00:00Z\n",
                Map.of("v4", V4));
        ImportPlan plan = new ImportPlan(
                file.rows(), new TargetPool(Pool.newBuilder().setSpec(V4).build()), 0, held -> false);
        plan.compare(LEASE.toBuilder().setSubscriberId("jane").setIp("10.0.0.2").build());

        assertThat(file.problems()).isEmpty();
        assertThat(file.rows())
                .extracting(ImportRow::line, ImportRow::state)
                .containsExactly(tuple(3L, ImportRow.State.NEW));
        assertThat(file.counts().of(Omission.ENDED)).isEqualTo(2);
    }

    @Test
    void timesWithoutAZone_areNotGuessed() throws IOException {
        ImportFile file = read(RADIPPOOL, Map.of("v4", V4));

        assertThat(file.problems()).extracting(ImportFile.Problem::line).containsExactly(2L, 6L, 7L);
        assertThat(file.problems().get(0).toString()).contains("expires_at", "2032-01-01 10:00:00", "--zone");
    }

    @Test
    void subscriberThatIsAMac_isTheSameInEitherCase() throws IOException {
        String text = "subscriber_id,ip\nAA:BB:CC:DD:EE:01,10.0.0.7\naa:bb:cc:dd:ee:01,10.0.0.7\n";

        ImportFile file = read(text, Map.of("v4", V4));

        assertThat(file.problems()).isEmpty();
        assertThat(file.rows())
                .extracting(row -> row.allocation().getSubscriberId())
                .containsExactly("aa:bb:cc:dd:ee:01");
    }

    @Test
    void mistakes_areNamedByLineAndColumn() throws IOException {
        String head = "subscriber_id,ip,pool_id,mac,alloc_type,expires_at,duid\n";
        String text = head
                + "a,10.0.0.2,v4,02:00,,,\n"
                + "b\tc,10.0.0.3,v4,,,,\n"
                + "d,10.0.0.4,none,,,,\n"
                + "e,10.0.1.4,v4,,,,\n"
                + "f,10.0.0.300,v4,,,,\n"
                + "g,10.0.0.1,v4,,,,\n"
                + "h,10.0.0.15,v4,,,,\n"
                + "i,10.0.0.5,v4,,weekly,,\n"
                + "j,10.0.0.6,v4,,session,tomorrow,\n"
                + "k,10.0.0.7,v4,,,,,surplus\n"
                + "l,10.0.0.8,v4,,,,0x3\n"
                + "m,10.0.0.9,v4,,,,\n"
                + "n,10.0.0.9,v4,,,,\n"
                + "m,10.0.0.99,v4,,,,\n"
                + "m,10.0.0.9,v4,,,,\n"
                + "o,2001:db8:0:101::1,v6,,,,\n"
                + "p,10.0.0.30,v4,,permanent,1900000000,\n";

        ImportFile file = read(text, Map.of("v4", V4, "v6", V6));

        assertThat(file.problems())
                .extracting(problem -> problem.line() + " " + problem.column())
                .containsExactly(
                        "2 mac",
                        "3 subscriber_id",
                        "4 pool_id",
                        "5 ip",
                        "6 ip",
                        "9 alloc_type",
                        "10 expires_at",
                        "11 ",
                        "12 duid",
                        "14 ip",
                        "15 subscriber_id",
                        "17 ip",
                        "18 expires_at");
        assertThat(file.problemCount()).isEqualTo(13);
        assertThat(file.rows()).hasSize(3);
        assertThat(file.rows())
                .as("the gateway's address and an excluded one")
                .filteredOn(row -> row.state() == ImportRow.State.CONFLICTING)
                .extracting(ImportRow::line, ImportRow::reason)
                .containsExactly(tuple(7L, "NOT_ALLOCATABLE"), tuple(8L, "NOT_ALLOCATABLE"));
    }

    @Test
    void json_thatIsNone_isNamed() throws IOException {
        ImportFile file = read(
                "{\"pool\":{\"id\":\"p\",\"cidr\":\"10.9.0.0/99\"}}\n\n{\"ip\":\"10.0.0.3\",\"pool_id\":\"v4\"}\n"
                        + "{\"allocation\":7}\n",
                Map.of("v4", V4));

        assertThat(file.problems())
                .extracting(problem -> problem.line() + " " + problem.column())
                .containsExactly("1 cidr", "4 ip");
        assertThatThrownBy(() -> read("\n{\"allocation\":\n{\"ip\":\"10.0.0.3\"}\n{\"allocation\":7}\n", Map.of()))
                .hasMessageContainingAll("line 2", "not valid JSON");
        assertThat(withoutHolder(file)).isEqualTo(1);
    }

    @Test
    void csv_withoutTheColumnsThatAreNeeded_saysWhichAreThere() throws IOException {
        assertThatThrownBy(() -> read("name,address\nwalter,10.0.0.7\n", Map.of("v4", V4)))
                .isInstanceOf(InvalidFileException.class)
                .hasMessageContainingAll("subscriber_id", "--map", "name, address");
    }

    @Test
    void quotes_surroundCommasQuotesAndLineBreaks() throws IOException {
        DelimitedText csv = new DelimitedText(new StringReader("a,\"b,\"\"c\"\"\nd\",\"\"\n\ne,f\n"), ',', "");

        DelimitedRow first = csv.next();
        assertThat(first.cells()).containsExactly("a", "b,\"c\"\nd", "");
        assertThat(first.position().line()).isEqualTo(1);
        assertThat(csv.next().cells()).allMatch(String::isEmpty);
        DelimitedRow last = csv.next();
        assertThat(last.cells()).containsExactly("e", "f");
        assertThat(last.position().line()).isEqualTo(4);
        assertThat(csv.next()).isNull();
        assertThat(CsvLine.of(List.of("a", "b,\"c\"", "d"))).isEqualTo("a,\"b,\"\"c\"\"\",d");
    }
}
