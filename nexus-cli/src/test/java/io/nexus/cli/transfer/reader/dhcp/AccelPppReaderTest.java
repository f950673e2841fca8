package io.nexus.cli.transfer.reader.dhcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.source.RecordingSink;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AccelPppReaderTest {
    private static final String MAC = "02:00:00:00:0a:01";

    @Test
    void session_holdsEachAddressInEveryState() throws IOException {
        RecordingSink sink = read("""
                root@bng:~# accel-cmd show sessions username,calling-sid,ip,ip6,ip6-dp,state
                 username |      calling-sid       |         ip         |        ip6         |     ip6-dp      | state
                ----------+------------------------+--------------------+--------------------+-----------------+--------
                 ann      | 02:00:00:00:0A:01      | 10.0.0.1           | 2001:db8::200:1/64 | 2001:db8:1::/56 | active
                 b|b      | 192.0.2.7              | 2001:db8:0:2::9/64 | 2001:db8:0:2::9/64 |                 | finish
                          | eth1:02:00:00:00:0a:01 | 10.0.0.3           |                    |                 | start
                          | 02:00:00:00:0a:04      |                    |                    |                 | start
                root@bng:~#
                """.replace("\n", "\r\n"));

        assertThat(sink.cells())
                .containsExactly(
                        Map.of("ip", "10.0.0.1", "subscriber_id", "ann", "mac", MAC),
                        Map.of("ip", "2001:db8::/64", "subscriber_id", "ann", "mac", MAC),
                        Map.of("ip", "2001:db8:1::/56", "subscriber_id", "ann", "mac", MAC),
                        Map.of("ip", "2001:db8:0:2::/64", "subscriber_id", "b|b"),
                        Map.of("ip", "10.0.0.3", "subscriber_id", MAC, "mac", MAC));
        assertThat(sink.skipped).containsExactly("line 7: session without an address");
        assertThat(sink.invalid).isEmpty();
        assertThat(sink.unused).contains("line 5, column calling-sid: 192.0.2.7");
    }

    @Test
    void listsOfSeveralServers_mayDifferInColumns() throws IOException {
        RecordingSink sink = read("""
                 ip | username
                ----+---------
                 10.0.0.1 | ann
                 username | ip | type
                ----------+----+-----
                 bob | 10.0.0.2 | pppoe
                 cy | 10.0.0.3
                """);

        assertThat(sink.cells())
                .containsExactly(
                        Map.of("ip", "10.0.0.1", "subscriber_id", "ann"),
                        Map.of("ip", "10.0.0.2", "subscriber_id", "bob"));
        assertThat(sink.invalid).containsExactly("line 7: The line does not have the header's 3 columns.");
    }

    @Test
    void tableWithoutAddresses_isRefusedWithTheRightCommand() {
        assertThatThrownBy(() -> read(" ifname | username\n--------+---------\n ppp0 | ann\n"))
                .hasMessageContaining("show sessions username,calling-sid,ip");
    }

    @Test
    void copiedTable_mayHaveColourCodesAndNoBreakSpaces() throws IOException {
        String table = "\u001b[1musername\u001b[0m | ip\0\n\n---+---\n \u001b[01;31m\u001b[Kann\u001b[m | 10.0.0.1\n";

        assertThat(read("banner\n".repeat(20) + table.replace(' ', '\u00a0')).cells())
                .containsExactly(Map.of("ip", "10.0.0.1", "subscriber_id", "ann"));
    }

    @Test
    void editedHeader_isRefusedAsSuch() {
        assertThatThrownBy(() -> read(" Gerät | calling-sid | ip\n---+---+---\n ann | x | 10.0.0.1\n"))
                .hasMessageContaining("column name that accel-ppp does not write");
    }

    @Test
    void outputOfPsql_isNotClaimed() {
        assertThat(new AccelPppReader().recognizes(" username | ip | type\n---+---+---\n ann | 10.0.0.1 | static\n"))
                .isFalse();
    }

    private static RecordingSink read(String text) throws IOException {
        assertThat(ImportFormat.detect(text)).isEqualTo(ImportFormat.ACCEL_PPP);
        return RecordingSink.read(new AccelPppReader(), text);
    }
}
