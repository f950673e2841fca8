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
import java.util.Set;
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
    void wrappedOrCutListing_keepsEveryAddressOrHasNone(String format) throws IOException {
        for (int width = 30; width <= 110; width++) {
            String margin = "(.{" + width + "})(?=.)";
            for (String damage : List.of("wrap", "cut")) {
                String text = rows(format).stream()
                        .map(row -> damage.equals("wrap")
                                ? row.replaceAll(margin, "$1\n")
                                : row.replaceAll(margin + ".*", "$1"))
                        .collect(Collectors.joining("\n", "", "\n"));
                NavigableSet<String> listed = listed(text);

                if (!listed.isEmpty()) {
                    listed.addAll(kept(text, SESSIONS));
                    assertThat(listed)
                            .as("%s at %d:%n%s", damage, width, text)
                            .containsAll(known(SESSIONS).keySet());
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"...", "\u2026", "~", "+", ">", "*", "..", "$", "\u00bb", "->"})
    void addressWithAnyMark_keepsTheAddressesThatBeginWithIt(String mark) throws IOException {
        String text = "ann 100.64.10.9   1d2h\nbob 100.64.10.20" + mark + "  1d2h\n";

        assertThat(listed(text)).containsExactly("100.64.10.9");
        assertThat(kept(text, List.of(9, 97, 201)))
                .hasSize(11)
                .contains("100.64.10.20", "100.64.10.200", "100.64.10.201", "100.64.10.209");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "100.64.10...",
                "100.64.1\u2026",
                "100.64.10.1>",
                "100.64.10.",
                "100.64.1",
                "100.64.10.1",
                "100>",
                ""
            })
    void unfinishedAddressBesideItsHolder_meansOnlyThatAddress(String value) throws IOException {
        String text = "user9   100.64.10.9  1d2h\nuser100 " + value + "  1d2h\n";

        assertThat(kept(text, List.of(9, 100, 101))).containsExactly("100.64.10.100");
    }

    @Test
    void wrappedAddress_isJoined_evenIfNexusLacksTheSession() throws IOException {
        String text = "name=user9 address=100.64.10.9\nname=user97@a.test address=100\n.64.10.97\n";

        assertThat(kept(text, List.of(9))).containsExactly("100.64.10.97");
    }

    @Test
    void unfinishedPrefix_meansThePrefixesThatBeginWithIt() throws IOException {
        KnownPool pool = KnownPool.of(PoolSpec.newBuilder()
                .setId("pd")
                .setCidr("2001:db8::/48")
                .setPrefixLength(56)
                .build());
        DamagedRows rows = read("ann 2001:db8:0:1a0>  1d2h\n").damagedRows();

        assertThat(rows.interpret(new TreeMap<>(), ip -> false).open())
                .flatMap(fragment -> rows.unitsOf(fragment, pool, 9))
                .map(Object::toString)
                .containsExactly("2001:db8:0:100::/56", "2001:db8:0:1a00::/56");
    }

    /** The listed .9 and .10 are the beginnings of the missing addresses. */
    @ParameterizedTest
    @ValueSource(strings = {"%-24s %s", "name=%s address=%s", "%-24s %-14s 100.64.10.1", "%s\n  ppp %s"})
    void intactListingThatLacksSessions_keepsNone(String format) throws IOException {
        String text = String.join("\n", rows(format).subList(0, 2)) + "\n";

        assertThat(kept(text, SESSIONS)).isEmpty();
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

    private static Set<String> kept(String text, List<Integer> sessions) throws IOException {
        NavigableSet<String> listed = listed(text);
        NavigableMap<String, String> missing = known(sessions);
        missing.keySet().removeAll(listed);
        DamagedRows rows = read(text).damagedRows();
        DamagedRows.Meanings meanings = rows.interpret(missing, known(sessions)::containsKey);
        Set<String> kept = new TreeSet<>(meanings.cut());
        kept.addAll(meanings.unshown());
        meanings.open()
                .forEach(fragment -> rows.unitsOf(fragment, POOL, 256).forEach(unit -> kept.add(unit.address())));
        return kept;
    }

    private static SessionListing read(String text) throws IOException {
        return new SessionListing(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
    }
}
