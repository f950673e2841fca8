package io.nexus.cli.transfer.reader.freeradius;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.ImportFiles;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.cluster.common.TimeText.DateOrder;
import java.io.IOException;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads a {@code radacct} table whose dates a spreadsheet has rewritten. */
final class AccountingDatesTest {
    private static final String HEADER = "radacctid,username,acctstarttime,acctstoptime,framedipaddress\n";
    private static final String RIVALS = "1,ann,11.12.2026 21:40:00,,10.0.0.12\n2,bob,12.11.2026 07:00:00,,10.0.0.12\n";

    @ParameterizedTest
    @CsvSource({"DMY, ann", "MDY, bob"})
    void dateOrder_decidesWhichSessionIsTheLatest(DateOrder order, String holder) throws IOException {
        ImportFile file = read(order, RIVALS);

        assertThat(file.rows()).map(ImportRow::subscriberId).containsExactly(holder);
        assertThat(file.warnings()).isEmpty();
    }

    @Test
    void unreadableStart_causesOneWarning() throws IOException {
        assertThat(read(null, RIVALS).warnings())
                .singleElement()
                .asString()
                .contains("Line 2: acctstarttime", "--date-order");
        assertThat(read(null, "1,ann,46367.9,,10.0.0.12\n").warnings())
                .singleElement()
                .asString()
                .contains("is not a time");
    }

    @ParameterizedTest
    @CsvSource({"01.01.1970 00:00, 1", "12/30/1899, 1", "1970/01/01, 1", "01.01.2026 00:00, 0", "1970000000, 0"})
    void earliestDate_isNoStopTime(String stop, int leases) throws IOException {
        assertThat(read(null, "1,ann,," + stop + ",10.0.0.12\n").rows()).hasSize(leases);
    }

    private static ImportFile read(DateOrder order, String rows) throws IOException {
        PoolSpec pool = PoolSpec.newBuilder()
                .setId("homes")
                .setCidr("10.0.0.0/24")
                .setDefaultTtlSeconds(3_600)
                .build();
        return ImportFiles.read(
                new ImportFile.Settings(Map.of(), "", true, false, ZoneOffset.UTC, order, "", List.of(), false),
                Map.of("homes", pool),
                HEADER + rows);
    }
}
