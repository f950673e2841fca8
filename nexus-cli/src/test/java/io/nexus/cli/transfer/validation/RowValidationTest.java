package io.nexus.cli.transfer.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.ImportFiles;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.validation.RowCounts.Omission;
import io.nexus.cluster.common.TimeText;
import io.nexus.statemachine.model.Claimant;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RowValidationTest {
    private static final long NOW = 1_800_000_000;
    private static final String EARLY = Long.toString(NOW + 100);
    private static final String LATE = Long.toString(NOW + 900);
    private static final String PAST = Long.toString(NOW - 1);
    private static final List<PoolSpec> POOLS = List.of(
            pool("net", "10.0.0.0/24").setDefaultTtlSeconds(60).build(),
            pool("low", "10.0.1.0/24").setRange("10.0.1.10-10.0.1.130").build(),
            pool("high", "10.0.1.0/24").setRange("10.0.1.131-10.0.1.200").build(),
            pool("pd", "2001:db8::/48").setPrefixLength(56).build(),
            pool("red", "10.9.0.0/24").setSpace("red").build(),
            pool("blue", "10.9.0.0/16").setSpace("blue").build());

    private final ImportPoolIndex directory = new ImportPoolIndex(POOLS, Map.of("both", List.of("low", "high")));
    private final ValidRows valid = new ValidRows(directory);
    private long line;

    private static PoolSpec.Builder pool(String id, String cidr) {
        return PoolSpec.newBuilder().setId(id).setCidr(cidr);
    }

    private static ImportFile.Settings settings(String pool, String space, boolean isReservations) {
        return new ImportFile.Settings(Map.of(), pool, false, isReservations, null, null, space, List.of(), false);
    }

    private RowValidator sink(Trait... traits) {
        return sink(settings("", "", false), traits);
    }

    private RowValidator sink(ImportFile.Settings settings, Trait... traits) {
        RowValidator sink =
                new RowValidator(settings, false, NOW, directory, valid, new SourceSummary(), pool -> false);
        sink.layout(new SourceLayout("test", Map.of("expires_at", "Valid Until"), List.of(), Set.of(traits)));
        return sink;
    }

    private void row(RowValidator sink, String subscriber, String ip, String... fieldsAndValues) {
        Map<String, String> cells = new HashMap<>(Map.of("subscriber_id", subscriber, "ip", ip));
        for (int i = 0; i < fieldsAndValues.length; i += 2) {
            cells.put(fieldsAndValues[i], fieldsAndValues[i + 1]);
        }
        sink.row(new SourceRow(RowPosition.ofLine(++line), RowKind.ALLOCATION, cells));
    }

    private List<String> problems() {
        return valid.problems().byPosition().stream().map(Object::toString).toList();
    }

    @Test
    void addressGoesToThePoolThatContainsIt() {
        RowValidator sink = sink();
        row(sink, "a", "10.0.0.7/255.255.255.0");
        row(sink, "b", "10.0.1.130");
        row(sink, "c", "10.0.1.131", "pool_id", "both");
        row(sink, "d", "2001:db8:0:100::");
        row(sink, "e", "10.9.0.5", "space", "red");
        row(sink, "f", "10.9.1.5");
        row(sink, "g", "10.0.1.201");
        row(sink, "h", "192.0.2.1", "expires_at", PAST);
        sink.finish();

        assertThat(problems()).isEmpty();
        assertThat(valid.allocations())
                .extracting(ImportRow::poolId)
                .containsExactly("net", "low", "high", "pd", "red", "blue");
        assertThat(valid.uncovered()).extracting(row -> row.first().address()).containsExactly("10.0.1.201");
        assertThat(valid.counts().of(Omission.ENDED)).isEqualTo(1);
    }

    @Test
    void addressInSeveralSpacesNeedsAnOption() {
        row(sink(), "a", "10.9.0.5");
        row(sink(settings("", "blue", false)), "b", "10.9.0.6");
        row(sink(settings("", "blue", false)), "c", "10.9.0.7", "space", "Unknown VRF");

        assertThat(problems()).singleElement().asString().contains("line 1", "red", "blue", "--space");
        assertThat(valid.allocations()).extracting(ImportRow::poolId).containsExactly("blue", "blue");
    }

    @Test
    void foreignPoolNameCountsOnlyIfThatPoolContainsTheAddress() {
        RowValidator sink = sink(Trait.FOREIGN_POOL_NAMES);
        row(sink, "a", "10.9.0.5", "pool_id", "red");
        row(sink, "b", "10.0.0.5", "pool_id", "red");
        row(sink, "c", "10.0.0.6", "pool_id", "main_pool");
        row(sink(), "d", "10.0.0.7", "pool_id", "red");

        assertThat(valid.allocations()).extracting(ImportRow::poolId).containsExactly("red", "net", "net");
        assertThat(problems()).singleElement().asString().contains("line 4", "is not in pool red");
    }

    @Test
    void lastRowOfAJournalCounts_andEarlierRowsCauseNoProblem() {
        RowValidator sink = sink(Trait.JOURNAL);
        row(sink, "a", "10.0.0.2", "expires_at", LATE);
        row(sink, "a", "10.0.0.3", "mac", "broken");
        row(sink, "b", "192.0.2.1");
        row(sink, "c", "10.0.0.4", "expires_at", LATE);
        row(sink, "b", "10.0.0.2", "expires_at", EARLY);
        row(sink, "c", "10.0.0.4", "expires_at", PAST);
        sink.vacant(RowPosition.ofLine(++line), "10.0.0.3", Vacancy.WITHHELD);
        sink.vacant(RowPosition.ofLine(++line), "192.0.2.1", Vacancy.FREE);
        sink.finish();

        assertThat(problems()).isEmpty();
        assertThat(valid.uncovered()).isEmpty();
        assertThat(valid.allocations())
                .extracting(ImportRow::subscriberId, ImportRow::expiresAt)
                .containsExactly(tuple("b", NOW + 100));
        assertThat(List.of(Omission.SUPERSEDED, Omission.ENDED, Omission.FREE, Omission.WITHHELD))
                .extracting(valid.counts()::of)
                .containsExactly(4L, 1L, 1L, 1L);
        assertThat(valid.counts().read()).isEqualTo(8);
    }

    @Test
    void repeatedRowTakesTheLaterEnd_andASecondHolderIsRefused() {
        RowValidator sink = sink();
        row(sink, "a", "10.0.0.2", "expires_at", EARLY);
        row(sink, "a", "10.0.0.2", "expires_at", LATE);
        row(sink, "a", "10.0.0.2", "expires_at", EARLY);
        row(sink, "b", "10.0.0.3", "expires_at", "Never");
        row(sink, "b", "10.0.0.3", "expires_at", LATE);
        row(sink, "c", "10.0.0.3");
        sink.finish();

        assertThat(valid.allocations()).extracting(ImportRow::expiresAt).containsExactly(NOW + 900, 0L);
        assertThat(valid.counts().of(Omission.REPEATED)).isEqualTo(3);
        assertThat(problems()).singleElement().asString().contains("line 6", "line 4");
    }

    @Test
    void secondAddressOfASubscriberIsKeptIfTheFormatAllowsIt() {
        RowValidator sink = sink(Trait.SEVERAL_PER_SUBSCRIBER);
        row(sink, "a", "10.0.0.2");
        row(sink, "b", "10.0.0.3");
        row(sink, "a", "10.0.0.4");
        sink.finish();

        assertThat(valid.allocations()).extracting(ImportRow::allowsAnyIaid).containsExactly(true, false, true);
    }

    @Test
    void leaseAboveTheMaximumBecomesPermanent() {
        RowValidator sink = sink();
        row(sink, "a", "10.0.0.2", "expires_at", "9999-12-31T00:00:00Z");
        row(sink, "b", "10.0.0.3", "ttl_seconds", "4294967295");
        row(sink, "c", "10.0.0.4", "ttl_seconds", "315360000");

        assertThat(valid.allocations())
                .extracting(row -> row.type() == AllocType.ALLOC_TYPE_PERMANENT)
                .containsExactly(true, true, false);
        assertThat(valid.aboveLimit()).isEqualTo(2);
    }

    @Test
    void ambiguousTimeNamesTheLineTheColumnAndTheOption() {
        row(sink(), "a", "10.0.0.2", "expires_at", "2030-04-03 10:00");
        row(sink(), "b", "10.0.0.3", "expires_at", "03/04/2030 10:00 UTC");
        var dayFirst = new ImportFile.Settings(
                Map.of(), "", false, false, ZoneOffset.UTC, TimeText.DateOrder.DMY, "", List.of(), false);
        row(sink(dayFirst), "c", "10.0.0.4", "expires_at", "03/04/2030");

        assertThat(problems().get(0)).contains("line 1, Valid Until", "--zone");
        assertThat(problems().get(1)).contains("line 2, Valid Until", "--date-order");
        assertThat(Instant.ofEpochSecond(valid.allocations().get(0).expiresAt()))
                .hasToString("2030-04-03T23:59:00Z");
    }

    @Test
    void reservationOfALeaseHasOneClaimant() {
        RowValidator sink = sink(settings("", "", true));
        row(sink, "02:00:00:00:00:01", "10.0.0.2", "mac", "02 00 00 00 00 01");
        row(sink, "anna", "10.0.0.3", "mac", "02:00:00:00:00:02");
        row(sink, "00:03:00:01", "2001:db8:0:100::/56", "duid", "00030001", "iaid", "7.0");
        row(sink, "gone", "10.0.0.4", "expires_at", PAST);

        assertThat(valid.reservations())
                .extracting(row -> row.claimant())
                .containsExactly(
                        Claimant.mac(new byte[] {2, 0, 0, 0, 0, 1}),
                        Claimant.subscriber("anna"),
                        Claimant.duid(new byte[] {0, 3, 0, 1}, 7));
    }

    @Test
    void problemsAreBounded() {
        RowValidator sink = sink(Trait.JOURNAL);
        for (int i = 0; i < 3_000; i++) {
            row(sink, "a", "10.9." + (1 + i / 250) + "." + i % 250, "mac", "\u001b[31m" + "x".repeat(500));
        }
        sink.finish();

        assertThat(valid.problems().count()).isEqualTo(3_000);
        assertThat(problems()).hasSize(1_000).allMatch(text -> text.length() < 200 && text.indexOf('\u001b') < 0);
    }

    @Test
    void leasesWithoutAnEndAreReported() throws IOException {
        Map<String, PoolSpec> pools = Map.of("net", POOLS.get(0));
        ImportFile.Settings settings = settings("", "", false);

        assertThat(ImportFiles.read(settings, pools, "subscriber,ip,bis\na,10.0.0.2,x\n")
                        .warnings())
                .singleElement()
                .asString()
                .contains("1 row", "--map expires_at=");
        assertThat(ImportFiles.read(settings, pools, "subscriber,ip\na,10.0.0.2\n")
                        .warnings())
                .singleElement()
                .asString()
                .contains("1 row", "--reservations")
                .doesNotContain("--map");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"7.0|7", "7,00|7", "86 400|86400", "1,209,600|1209600", "1.209.600|1209600"})
    void numberIsReadAsASpreadsheetWritesIt(String text, long value) {
        assertThat(CellText.number("ttl_seconds", text, Long.MAX_VALUE)).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3,600", "3.000", "7.5", "-1", "2.02E+09", "99999999999999999999"})
    void ambiguousOrRoundedNumberIsRefused(String text) {
        assertThatThrownBy(() -> CellText.number("ttl_seconds", text, Long.MAX_VALUE))
                .isInstanceOf(InvalidCellException.class);
    }
}
