package io.nexus.cli.transfer.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.validation.KnownPool;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads invented listings in the shapes of six vendors. Each has the same two sessions. */
class SessionListingTest {
    private static final List<KnownPool> POOLS = List.of(
            KnownPool.of(
                    PoolSpec.newBuilder().setId("v4").setCidr("100.64.0.0/24").build()),
            KnownPool.of(PoolSpec.newBuilder()
                    .setId("pd")
                    .setCidr("2001:db8::/48")
                    .setPrefixLength(56)
                    .build()));

    /** Each prompt, and how the terminal erases it. */
    private static final List<String> PAGERS = List.of(
            "--More--\r\033[K",
            " --More-- \b\b\b\b    \b\b\b\b",
            "---(more 42%)---\r        \r",
            "  ---- More ----\033[42D    \033[42D",
            "Press any key to continue (Q to quit)\0\r   \r",
            "-- [Q quit|D dump|down]\r\033[9999B");

    private static SessionListing read(String text) throws IOException {
        return new SessionListing(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static Map<String, String> units(SessionListing listing) {
        Map<String, String> units = new TreeMap<>();
        POOLS.forEach(pool ->
                listing.unitsOf(pool).forEach((unit, names) -> units.put(unit.address(), String.join(", ", names))));
        return units;
    }

    @ParameterizedTest
    @CsvSource({
        "accel-ppp, ann",
        "routeros-terse, ann",
        "routeros, ''",
        "junos, ''",
        "ios-xr, ''",
        "sr-os, ''",
        "huawei, ''"
    })
    void listing_givesTheSameAddressesThroughAnyTerminal(String vendor, String name) throws IOException {
        String text;
        try (InputStream in = getClass().getResourceAsStream(vendor + ".txt")) {
            text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        List<String> forms = new ArrayList<>(List.of(
                text,
                text.strip(),
                text.replace("\n", "\r\n"),
                text.replace("\n", "\r\r\n"),
                text.replace("100.64", "\033[1;31m100.64\033[m\033[K")));
        assertThat(read(text.substring(0, text.indexOf("100.64.0.23") + 10)).doubts(0))
                .containsExactly(
                        "The session table ends in the middle of a line. If that line is complete, add a line break after it.");
        int pageEnd = text.lastIndexOf('\n', text.indexOf("100.64.0.23")) + 1;
        for (String pager : PAGERS) {
            String firstPage = text.substring(0, pageEnd) + pager;
            forms.add(firstPage + text.substring(pageEnd));
            assertThat(read(firstPage + "\n{master}\nbng-1# ").doubts(0))
                    .as(pager)
                    .containsExactly("The session table ends at the prompt of a pager.");
        }

        assertThat(units(read(text))).containsEntry("100.64.0.2", name);
        assertThat(units(read(text.replace(' ', '\u00a0')))).containsEntry("100.64.0.2", name);
        for (String form : forms) {
            SessionListing listing = read(form);
            assertThat(units(listing)).as(form).containsOnlyKeys("100.64.0.2", "100.64.0.23", "2001:db8:0:100::");
            assertThat(units(listing).get("100.64.0.23")).as(form).isIn("", "bob");
            assertThat(listing.doubts(0)).as(form).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "100.64.0.5/24, 100.64.0.5",
        "<?xml version=\"1.0\"?><ip-address>100.64.0.5</ip-address>, 100.64.0.5",
        "route 100.64.0.8/31, 100.64.0.8 100.64.0.9",
        "pool 100.64.0.0/24 via 192.0.2.1, ''",
        "2001:db8:0:101::1/64, 2001:db8:0:100::",
        "2001:db8:0:200::/55, 2001:db8:0:200:: 2001:db8:0:300::"
    })
    void prefix_standsForTheUnitsThatASessionCanHave(String text, String expected) throws IOException {
        assertThat(String.join(" ", units(read(text)).keySet())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "Total users : 2, 0",
        "Total users : 3, 1",
        "Number of active subscribers : 40, 1",
        "Total subscribers: 4, 0"
    })
    void totalAboveTheNumberOfAddresses_isADoubt(String footer, int doubts) throws IOException {
        assertThat(read("100.64.0.2\r\n198.51.100.7\r\n  " + footer + "\r\n").doubts(0))
                .hasSize(doubts);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1"})
    void dualStackSession_countsOnceTowardsTheTotal(int total, int doubts) throws IOException {
        assertThat(read("100.64.0.2 2001:db8:1::2\n  2001:db8:0:100::/56\nTotal users : " + total + "\n")
                        .doubts(0))
                .hasSize(doubts);
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 2"})
    void lastPageWithOnlyTheTotal_isNoDoubtIfThatMatches(int total, int doubts) throws IOException {
        assertThat(read("100.64.0.2\r\n  ---- More ----\r\n Total users : " + total + "\r\n<bng-1>")
                        .doubts(0))
                .hasSize(doubts);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0 R name=ann service=l2tp caller-id=100.64.0.9 address=100.64.0.2 uptime=1m\n",
                "[{\"name\":\"ann\",\"caller-id\":\"100.64.0.9\",\"address\":\"100.64.0.2\"}]",
                "#   NAME  CALLER-ID   ADDRESS\n0 R ann   100.64.0.9  100.64.0.2\n",
                " username |   calling-sid   | ip\n----+----+---\n ann | 100.64.0.9 | 100.64.0.2\n",
                "username,ip,calling-station-id\nann,100.64.0.2,100.64.0.9\n",
                "NAME  CALLER-ID\nann   100.64.0.9\nUSER  ADDRESS\nann   100.64.0.2\n"
            })
    void addressFromWhichATunnelIsOpened_isNoSession(String text) throws IOException {
        assertThat(units(read(text))).containsOnlyKeys("100.64.0.2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "action timed out - try again (13) | 1",
                "% Invalid input detected at marker | 1",
                "error: the subscriber-management subsystem is not responding | 1",
                "Error: Unrecognized command found at position | 1",
                "MINOR: failed to read the table | 1",
                "% This command is not authorized | 1",
                "MINOR: CLI #2069: Command not allowed for this user. | 1",
                "Zugriff verweigert | 1",
                "interrupted | 1",
                "Error:  13 | 1",
                "' 1   ;;; failed to pay in May' | 0",
                "' 1 R comment=failed to pay name=bob address=' | 0",
                "pp0.7                error       default:default | 0",
                "RUI Remote users : 5 | 0",
                "Info: The max number of VTY users is 5. | 0",
                ";;; customer says it timed out | 0",
                "user  idle-timeout  rx-error  state | 0",
                "Connection to bng-1 closed. | 0"
            })
    void errorMessage_isADoubt(String line, int doubts) throws IOException {
        assertThat(read("ann 100.64.0.2\n" + line + "\n").doubts(0))
                .hasSize(doubts)
                .allMatch(doubt -> doubt.startsWith("Line 2 "));
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 1"})
    void sessionWithOnlyIpv6_countsTowardsTheTotal(int total, int doubts) throws IOException {
        String rows = "ann 100.64.0.2 0200-0000-0001\n  -\nbob - 0200-0000-0002\n  2001:db8:1::1\n";

        assertThat(read(rows + "Total users : " + total + "\n").doubts(0)).hasSize(doubts);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "% This command is not authorized\n",
                "MINOR: CLI Command not allowed for this user.\n",
                "unknown column ip7\n",
                "invalid columns username,ip,mac\n",
                "Address not found\n",
                "ssh: connect to host 192.0.2.1 port 22: Connection refused\n",
                "{\"message\":\"Unauthorized\"}",
                "<html><body>Login</body></html>\n",
                "E42\n"
            })
    void textThatIsNoTable_failsAndIsQuoted(String text) throws IOException {
        assertThatThrownBy(read(text)::requireTable).hasMessageContaining(text.strip());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "\r\n",
                "[]",
                "username,ip\n",
                " username | calling-sid | ip | ip6 | ip6-dp\n---+---+---+---+---\n",
                "Flags: R - RADIUS\n",
                " 0 R name=ann service=pppoe uptime=1m\n",
                "Interface       IP Address/VLAN ID   User Name   LS:RI\n",
                "Total subscribers: 0, Active Subscribers: 0\n",
                """
                Tue Dec 15 08:00:00.123 UTC
                Codes: IN - Initialize, CN - Connecting,
                       ID - Idle, ED - End

                Type     Interface     State     Subscriber IP Addr / Prefix
                                                 LNS Address (Vrf)
                -----
                """,
                """
                Authorized use only
                A:bng-1# show service active-subscribers
                ===
                Active Subscribers
                ===
                Number of active subscribers : 0
                A:bng-1# logout
                """,
                """
                The last login was from 192.0.2.50.
                Authorized use only
                <bng-1>screen-length 0 temporary
                Info: The setting is temporary.
                <bng-1>display access-user
                Info: No online user!
                <bng-1>quit
                Good bye
                """,
                "Tue Dec 15 08:00:00.123 UTC\n",
                "192.0.2.7\n"
            })
    void tableWithoutAnAddressOfThePools_isRecognized(String text) throws IOException {
        SessionListing listing = read(text);

        listing.requireTable();

        assertThat(listing.doubts(0)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "username,ip\nnot now\n",
                "ann 100.64.0.2\nnot now\nbob 100.64.0.3\n",
                "<bng>display a\nnot now\n<bng>display b\nnot now\n<bng>display c\nbob 100.64.0.3\n<bng>"
            })
    void errorInPlaceOfSomeRows_isADoubt(String text) throws IOException {
        assertThat(read(text).doubts(0)).singleElement().asString().startsWith("Line 2 ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0 R comment=Flat 2, formerly %s name=ann service=pppoe address=100.64.0.2 uptime=1m\n",
                "0 R name=%s service=pppoe address=100.64.0.2 uptime=1m\n",
                "0 D address=100.64.0.2 status=bound host-name=%s\n",
                "0 D address=100.64.0.2 status=bound class-id=a address=%s\n",
                "0 D address=100.64.0.2 status=bound\n    host-name=\"my %s\"\n",
                "0   ;;; was %s\n  R name=\"ann\" address=100.64.0.2\n",
                "[{\"address\":\"100.64.0.2\",\"host-name\":\"\\\" %s\"}]",
                " username | ip\n---+---\n %s | 100.64.0.2\n",
                "ip,comment\n100.64.0.2,\"a, %s\"\n",
                "Interface  IP Address   User Name        LS:RI\npp0.1      100.64.0.2   %-16s default\n"
            })
    void chosenText_isNeitherAnAddressNorAnError(String format) throws IOException {
        for (String value : List.of("100.64.0.9", "100.64.0.32/27", "100.64.0...", "failed to pay", "--More--")) {
            SessionListing listing =
                    read(format.replace("%s", value).replace("%-16s", (value + " ".repeat(16)).substring(0, 16)));

            assertThat(units(listing)).as(value).containsOnlyKeys("100.64.0.2");
            assertThat(listing.doubts(0)).as(value).isEmpty();
            assertThat(listing.damagedRows().mayBelongTo(POOLS.get(0)))
                    .as(value)
                    .isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name=ann 100.64.0.2\n",
                "username ip\na 100.64.0.2\n",
                "id  ip  name\n123456  100.64.0.2  ann\n",
                "username;a;b;ip\nann;;;100.64.0.2\n",
                "0 R name=\"ann service=pppoe address=100.64.0.2 encoding=\"\"\n"
            })
    void addressBesideChosenText_stays(String text) throws IOException {
        assertThat(units(read(text))).containsOnlyKeys("100.64.0.2");
    }

    @Test
    void duid_isNoUserName() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("routeros-terse.txt")) {
            assertThat(units(new SessionListing(in))).containsEntry("2001:db8:0:100::", "");
        }
    }

    @Test
    void address_keepsTheNamesOfItsDifferentUsers() throws IOException {
        assertThat(units(read("username,ip\nann,100.64.0.2\nANN@isp.example,100.64.0.2\nbob,100.64.0.2\n")))
                .containsEntry("100.64.0.2", "ann, bob");
    }
}
