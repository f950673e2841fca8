package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The routing of one BNG: the shipped BIRD example and script, and a kernel route for each session. The core's interface
 * towards it has the BNG's name.
 */
final class BirdBng implements AutoCloseable {
    static final String SESSION_INTERFACE = "ppp0";
    static final String UPLINK = "uplink";

    private final int number;
    private final BirdRouter core;
    private final BirdRouter router;
    private final RoutingScript script;
    private final Set<String> sessions = new TreeSet<>();

    BirdBng(Path dir, int number, BirdRouter core) throws IOException {
        this.number = number;
        this.core = core;
        Path home = dir.resolve(name());
        router = new BirdRouter(
                home,
                Files.readString(RoutingScript.SHIPPED.resolve("bird.conf"))
                        .replace("/run/", home + "/")
                        .replace("192.0.2.1", ipv4(number, 1))
                        .replace("192.0.2.0", ipv4(number, 0))
                        .replace("2001:db8:ffff:1::1", ipv6(number, 1))
                        .replace("65001", "6500" + number));
        script = new RoutingScript(home.resolve("nexus-blocks"), name());
        script.set("NEXUS_BIRD_SOCKET", router.socket());
    }

    /** Returns the part of the core's configuration that peers with a BNG. */
    static String corePeering(int number) {
        return """
                protocol bgp bng%1$d_4 from bng { neighbor %2$s as 6500%1$d; ipv4 { import all; export all; }; }
                protocol bgp bng%1$d_6 from bng { neighbor %3$s as 6500%1$d; ipv6 { import all; export all; }; }
                """.formatted(number, ipv4(number, 1), ipv6(number, 2));
    }

    private static String ipv4(int link, int host) {
        return "192.0.2." + (2 * link + host);
    }

    private static String ipv6(int link, int host) {
        return "2001:db8:ffff:" + link + "::" + host;
    }

    void connectToCore() {
        core.ip(List.of(
                "link add name " + name() + " type veth peer name " + UPLINK + " netns " + router.pid(),
                "address add " + ipv4(number, 0) + "/31 dev " + name(),
                "address add " + ipv6(number, 1) + "/64 dev " + name() + " nodad",
                "link set dev " + name() + " up"));
        router.ip(List.of(
                "address add " + ipv4(number, 1) + "/31 dev " + UPLINK,
                "address add " + ipv6(number, 2) + "/64 dev " + UPLINK + " nodad",
                "link set dev " + UPLINK + " up",
                "link add name " + SESSION_INTERFACE + " type veth peer name customers",
                "link set dev customers up",
                "link set dev " + SESSION_INTERFACE + " up"));
    }

    void awaitPeering() {
        core.awaitEstablished(name() + "_4");
        core.awaitEstablished(name() + "_6");
    }

    /** Returns the gateway id. */
    String name() {
        return "bng" + number;
    }

    BirdRouter router() {
        return router;
    }

    RoutingScript script() {
        return script;
    }

    /** Returns the prefixes of the sessions, such as {@code 100.64.0.7/32}. */
    Set<String> sessions() {
        return Set.copyOf(sessions);
    }

    void addSessions(Collection<String> prefixes) {
        router.ip(prefixes.stream()
                .map(prefix -> "route add " + prefix + " dev " + SESSION_INTERFACE)
                .toList());
        sessions.addAll(prefixes);
    }

    /** Adds a session in the way of pppd, as the peer address of an interface. */
    void addPeerSession(String prefix) {
        router.ip(List.of("address add 198.51.100.1 peer " + prefix + " dev " + SESSION_INTERFACE));
        sessions.add(prefix);
    }

    void removeSessions(Collection<String> prefixes) {
        router.ip(prefixes.stream()
                .map(prefix -> "route del " + prefix + " dev " + SESSION_INTERFACE)
                .toList());
        sessions.removeAll(prefixes);
    }

    /** Runs the script, which must succeed. */
    void refreshBlocks() throws IOException {
        RoutingScript.Result result = script.run();
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    /** Returns the prefixes that the core has from this BNG. */
    Set<String> announced() {
        Set<String> prefixes = new TreeSet<>(core.prefixesFrom(name() + "_4"));
        prefixes.addAll(core.prefixesFrom(name() + "_6"));
        return prefixes;
    }

    /** Returns the announced prefixes that are shorter than those of sessions, which are /32 and /56. */
    Set<String> announcedBlocks() {
        Set<String> prefixes = announced();
        prefixes.removeIf(prefix -> prefix.endsWith("/32") || prefix.endsWith("/56"));
        return prefixes;
    }

    @Override
    public void close() {
        router.close();
    }
}
