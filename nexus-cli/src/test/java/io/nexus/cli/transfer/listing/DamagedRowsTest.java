package io.nexus.cli.transfer.listing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.model.Prefix;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Passes listings through terminals of every width. Session N belongs to user N, and has the address 100.64.10.N. */
final class DamagedRowsTest {
    private static final List<Integer> SESSIONS = List.of(9, 10, 92, 97, 100, 101);
    private static final KnownPool POOL = KnownPool.of(
            PoolSpec.newBuilder().setId("homes").setCidr("100.64.10.0/24").build());

    private static String user(int session) {
        return "user" + session + "@isp.example".substring(0, session % 11);
    }

    private static List<String> rows(String format) {
        return SESSIONS.stream()
                .map(session -> String.format(Locale.ROOT, format, user(session), "100.64.10." + session))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " 0 R name=%s service=pppoe caller-id=02:00:00:00:00:01 address=%s uptime=1d2h3m4s",
                " 0 R %-24s pppoe    02:00:00:00:00:01  %-14s 1d2h",
                " ppp0 | %-24s | 02:00:00:00:00:01 | %s"
            })
    void wrappedOrCutListing_hasEveryAddressOrNone_orNamesALine(String format) throws IOException {
        for (int width = 30; width <= 110; width++) {
            String margin = "(.{" + width + "})(?=.)";
            for (String damage : List.of("wrap", "cut")) {
                String text = rows(format).stream()
                        .map(row -> damage.equals("wrap")
                                ? row.replaceAll(margin, "$1\n")
                                : row.replaceAll(margin + ".*", "$1"))
                        .collect(Collectors.joining("\n", "", "\n"));
                NavigableSet<String> listed = listed(text);
                boolean isWhole = listed.containsAll(known(SESSIONS).keySet());

                if (!listed.isEmpty() && !isWhole) {
                    assertThat(damagedLines(text, SESSIONS))
                            .as("%s at %d:%n%s", damage, width, text)
                            .isNotEmpty();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"100.64.10...", "100.64.1\u2026", "100.64.10.1~", "100.64.10.1+"})
    void shortenedAddress_namesItsLine_evenIfNexusLacksTheSession(String value) throws IOException {
        String text = "ann 100.64.10.10  1d2h\nbob " + value + "  1d2h\n";

        assertThat(damagedLines(text, List.of(10, 100))).containsExactly(2);
        assertThat(damagedLines(text, List.of(10))).containsExactly(2);
    }

    @Test
    void addressThatBreaksBeforeItsFirstDot_isFoundByItsUser() throws IOException {
        String text = "name=user9 address=100.64.10.9\nname=user97@a.test address=100\n.64.10.97\n";

        assertThat(damagedLines(text, List.of(9, 97))).containsExactly(2);
    }

    /** The listed .9 and .10 are the beginnings of the missing addresses. */
    @ParameterizedTest
    @ValueSource(strings = {"%-24s %s", "name=%s address=%s", "%-24s %-14s 100.64.10.1", "%s\n  ppp %s"})
    void intactListingThatLacksSessions_namesNoLine(String format) throws IOException {
        String text = String.join("\n", rows(format).subList(0, 2)) + "\n";

        assertThat(damagedLines(text, SESSIONS)).isEmpty();
    }

    private static NavigableMap<String, String> known(List<Integer> sessions) {
        NavigableMap<String, String> holders = new TreeMap<>();
        sessions.forEach(session -> holders.put("100.64.10." + session, "user" + session));
        return holders;
    }

    private static NavigableSet<String> listed(String text) throws IOException {
        return read(text).unitsOf(POOL).keySet().stream()
                .map(Prefix::address)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<Integer> damagedLines(String text, List<Integer> sessions) throws IOException {
        NavigableSet<String> listed = listed(text);
        NavigableMap<String, String> missing = known(sessions);
        missing.keySet().removeAll(listed);
        return read(text).damagedRows().find(missing, listed, known(sessions).keySet());
    }

    private static SessionListing read(String text) throws IOException {
        return new SessionListing(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }
}
