package io.nexus.server.simulation;

import java.util.List;
import java.util.Locale;

/** How many addresses the lines of a run share. A <em>layout</em> lists the CIDRs or ranges of one address family's pools. */
enum PoolSize {
    /** Four to nine lines have at least 29 addresses. The first pool of a group may still fill up. */
    ROOMY(
            4,
            9,
            List.of(List.of("10.0.0.0/27"), List.of("10.0.0.0/29", "10.0.1.0/27")),
            List.of(List.of(), List.of("2001:db8::/51"), List.of("2001:db8::/54", "2001:db8:1::/51"))),
    /** Nineteen lines have twenty addresses, so the pools are 95 % full while all lines are online. */
    NEARLY_FULL(
            19,
            19,
            List.of(List.of("10.0.0.2-10.0.0.21"), List.of("10.0.0.0/28", "10.0.1.1-10.0.1.7")),
            List.of(List.of(), List.of("2001:db8::-2001:db8:0:1300::"), List.of("2001:db8::/54", "2001:db8:1::/52"))),
    /** Four to nine lines have four to sixteen addresses, so the pools are often exhausted. */
    SMALL(
            4,
            9,
            List.of(
                    List.of("10.0.0.0/29"),
                    List.of("10.0.0.0/28"),
                    List.of("10.0.0.0/30", "10.0.1.0/29"),
                    List.of("10.0.0.0/29", "10.0.1.0/30", "10.0.2.0/29")),
            List.of(
                    List.of(),
                    List.of("2001:db8::/54"),
                    List.of("2001:db8::/52"),
                    List.of("2001:db8::/55", "2001:db8:1::/54")));

    final int linesMin;
    final int linesMax;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    final List<List<String>> ipv4Layouts;

    @SuppressWarnings("ImmutableEnumChecker")
    final List<List<String>> ipv6Layouts;

    PoolSize(int linesMin, int linesMax, List<List<String>> ipv4Layouts, List<List<String>> ipv6Layouts) {
        this.linesMin = linesMin;
        this.linesMax = linesMax;
        this.ipv4Layouts = ipv4Layouts;
        this.ipv6Layouts = ipv6Layouts;
    }

    /** Returns the size that {@code nexus.pools} names, or else the seed's own. */
    static PoolSize chosenOr(PoolSize ofSeed) {
        return isChosen() ? valueOf(System.getProperty("nexus.pools").toUpperCase(Locale.ROOT)) : ofSeed;
    }

    static boolean isChosen() {
        return !System.getProperty("nexus.pools", "").isEmpty();
    }
}
