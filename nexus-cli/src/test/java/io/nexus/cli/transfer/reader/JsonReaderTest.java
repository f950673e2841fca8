package io.nexus.cli.transfer.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RecordingSink;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.SourceLimits;
import io.nexus.cli.transfer.source.SourceRow;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The texts use apostrophes for JSON's quotes. */
final class JsonReaderTest {
    private static final String ANN = "{'subscriber_id':'ann','ip':'10.0.0.1','iaid':7}";
    private static final String BOB = "{'subscriberId':'bob','ipAddress':'10.0.0.2','iaid':null}";

    private static RecordingSink read(String text) throws IOException {
        return read(text, Map.of());
    }

    private static RecordingSink read(String text, Map<String, String> map) throws IOException {
        String json = text.replace('\'', '"');
        assertThat(ImportFormat.detect(json)).isEqualTo(ImportFormat.JSON);
        return RecordingSink.read(new JsonReader(), json, new ReadOptions(map, false));
    }

    private static void assertRefused(String text, String message) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(InvalidFileException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ANN + "\n\n" + BOB + "\n",
                ANN + BOB,
                "{'allocation':" + ANN + "}{'allocation':" + BOB + "}",
                "\n[\n  " + ANN + ",\n  " + BOB + ",\n]",
                "[" + ANN + "][" + BOB + "]",
                "{'as_of':[{'segment':1}],'items':[" + ANN + "," + BOB + "],'count':2}",
                "{'allocations':[" + ANN + "],'next_page_token':'x'}{'allocations':[" + BOB + "]}{'allocations':[]}",
                "{'tags':[{'id':1}],'subscriber_id':'ann','ip':'10.0.0.1','iaid':7.0,'past':[{'ip':'10.0.0.9'}]}" + BOB
            })
    void readsEveryShapeAlike(String text) throws IOException {
        RecordingSink sink = read(text);

        assertThat(sink.invalid).isEmpty();
        assertThat(sink.notes).isEmpty();
        assertThat(sink.cells())
                .containsExactly(
                        Map.of("subscriber_id", "ann", "ip", "10.0.0.1", "iaid", "7"),
                        Map.of("subscriber_id", "bob", "ip", "10.0.0.2", "iaid", ""));
    }

    @Test
    void readsTheListsOfTheHttpApi() throws IOException {
        RecordingSink sink = read("""
                {'pools':[{'id':'pd','cidr':'2001:db8::/48','prefix':56,'ttl':60,'dns':['::1','::2'],'metadata':{'a':'b;c'}}]}
                {'reservations':[{'ip':'2001:db8::','kind':'DUID','name':'000300/3'},
                                 {'ip':'10.0.0.1','kind':'SUBSCRIBER','name':'ann'}],'next_page_token':'x'}
                """);

        assertThat(sink.rows)
                .extracting(SourceRow::kind)
                .containsExactly(RowKind.POOL, RowKind.RESERVATION, RowKind.RESERVATION);
        assertThat(sink.rows).extracting(row -> row.position().line()).containsExactly(1L, 2L, 3L);
        assertThat(sink.cells())
                .containsExactly(
                        Map.of(
                                "id", "pd",
                                "cidr", "2001:db8::/48",
                                "prefix_length", "56",
                                "default_ttl_seconds", "60",
                                "dns", "::1;::2",
                                "metadata", "a=b\\;c"),
                        Map.of("ip", "2001:db8::", "duid", "000300", "iaid", "3"),
                        Map.of("ip", "10.0.0.1", "subscriber_id", "ann"));
        assertThat(sink.notes).singleElement().asString().contains("one page of a longer list");
    }

    @Test
    void requiresAMappedKeyInSomeObjectOnly() throws IOException {
        String text = ANN + "{'subscriber_id':'bob','ip':'10.0.0.2','end':2019895200,'note':''}";

        RecordingSink sink = read(text, Map.of("expires_at", "end"));

        assertThat(sink.cells().get(1)).containsEntry("expires_at", "2019895200");
        assertThat(sink.layouts.get(sink.layouts.size() - 1).ignoredColumns()).containsExactly("note");
        assertThatThrownBy(() -> read(text, Map.of("expires_at", "ends"))).hasMessageContaining("no column ends");
    }

    @Test
    void reportsValuesThatAreNoRows() throws IOException {
        RecordingSink sink = read("{'host':'a'}\n[1]\n{'ip':'10.0.0.1','circuit_id':{'olt':1}}");

        assertThat(sink.rows).isEmpty();
        assertThat(sink.invalid)
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("line 1, ip: The JSON object has no address"),
                        second -> assertThat(second).startsWith("line 2: Expected a JSON object"),
                        third -> assertThat(third).startsWith("line 3, circuit_id: Expected a string or a number"));
    }

    @Test
    void refusesMalformedTextWithItsLine() {
        assertRefused(ANN + "\n{'ip':'10.0.0.2'\n" + BOB, "line 2: The text is not valid JSON at line 3, column");
        assertRefused("[" + ANN + ",\n" + BOB, "line 2: The text is not valid JSON: the file ends");
        assertRefused(ANN + "\n{'ip':'10.0.0.2','ip':'10.0.0.3'}", "line 2: The JSON object has two values for ip");
        assertRefused("{'rows':[" + ANN + "],'ip':'10.0.0.2'}", "both an address and an array of rows");
    }

    @Test
    void refusesTextAboveTheLimits() {
        assertRefused("[".repeat(20_000), "line 1: The JSON is nested more than 32 levels deep");
        assertRefused("{'ip':'" + "x".repeat(2 * SourceLimits.ROW_CHARS_MAX), "line 1: The JSON row is longer than");
        assertRefused("{'dns':[" + "1,".repeat(SourceLimits.ROW_CHARS_MAX), "line 1: The JSON row is longer than");
    }
}
