package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.table.DelimitedText;
import io.nexus.cli.transfer.validation.ImportFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CsvIdentifiersTest {
    private static final PoolSpec POOL =
            PoolSpec.newBuilder().setId("p").setCidr("10.0.0.0/24").build();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "+15550100@isp.example",
                "=1+1",
                "'=1+1",
                "''@a",
                "-1",
                " =a",
                "a ",
                " ",
                "' ",
                "'",
                "'a",
                "=\"a\",b",
                "NORTH\\line7",
                "büro"
            })
    void anExportStartsNoFormulaAndImportsUnchanged(String text) throws IOException {
        Allocation allocation = Allocation.newBuilder()
                .setPoolId("p")
                .setIp("10.0.0.5")
                .setSubscriberId(text)
                .setGatewayId(text)
                .setCircuitId(text)
                .build();
        StringWriter file = new StringWriter();
        ExportWriter export = new ExportWriter(new PrintWriter(file), ExportWriter.Format.csv);
        export.header(ExportWriter.Kind.ALLOCATION);
        export.allocation(allocation);

        DelimitedText csv = new DelimitedText(new StringReader(file.toString()), ',', "");
        csv.next();
        assertThat(csv.next().cells()).noneMatch(cell -> cell.matches("\\s*[=+@-].*"));
        assertThat(imported(file.toString()))
                .isEqualTo(allocation.toBuilder().clearIp().build());
    }

    @Test
    void anExportWithoutEscapingImportsUnchanged() throws IOException {
        Allocation row = imported("subscriber_id,ip,gateway_id,circuit_id\n-a,10.0.0.5,=1+1,'=1+1\n");
        assertThat(row.getSubscriberId()).isEqualTo("-a");
        assertThat(row.getGatewayId()).isEqualTo("=1+1");
        assertThat(row.getCircuitId()).isEqualTo("'=1+1");
    }

    @Test
    void aSubscriberIdSurvivesASpreadsheetThatDropsTheQuotes() throws IOException {
        assertThat(imported("subscriber_id,ip\n'+1555@isp,10.0.0.5\n").getSubscriberId())
                .isEqualTo("+1555@isp");
    }

    @Test
    void macAndDuidAreReadInAnyNotation() throws IOException {
        Allocation row = imported("subscriber_id,ip,mac,duid\na,10.0.0.5,0200.0000.000A,00:03:00:0A\n");
        assertThat(row.getMac()).isEqualTo("02:00:00:00:00:0a");
        assertThat(row.getDuid()).isEqualTo("0003000a");
    }

    private static Allocation imported(String text) throws IOException {
        ImportFile file = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "p", false, false, null, null, "", List.of(), false),
                Map.of("p", POOL),
                text);
        assertThat(file.problems()).isEmpty();
        return file.rows().get(0).allocation();
    }
}
