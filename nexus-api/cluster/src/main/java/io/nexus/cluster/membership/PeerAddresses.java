package io.nexus.cluster.membership;

import io.nexus.statemachine.model.ClusterPlan;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The peer-port addresses of the nodes that bootstrap a cluster together. Every node derives the same list, whether its
 * configuration names all nodes or only the others.
 *
 * @param self this node's advertised peer address
 * @param all the sorted addresses, including this node's
 */
public record PeerAddresses(String self, List<String> all) {
    public static final int DEFAULT_PORT = 9002;
    /** The largest supported cluster. Every node connects to every other node. */
    public static final int MOST = ClusterPlan.NODES_MAX;

    private static final Pattern BRACKETED = Pattern.compile("\\[([0-9a-f:.]+)](?::(\\d{1,5}))?");
    private static final Pattern NAMED = Pattern.compile("([a-z0-9](?:[a-z0-9._-]*[a-z0-9])?)(?::(\\d{1,5}))?");
    private static final Pattern BARE_IPV6 = Pattern.compile("[0-9a-f.]*:[0-9a-f.]*:[0-9a-f:.]*");

    public PeerAddresses {
        all = List.copyOf(all);
    }

    /**
     * Normalizes and sorts the configured addresses.
     *
     * @param entries {@code host}, {@code host:port}, {@code [v6]} or {@code [v6]:port}; empty for a one-node cluster
     * @param advertised this node's address, in one of the same forms; added if the entries omit it
     * @throws IllegalArgumentException if an entry is malformed or repeated, or if there are more than
     *     {@link ClusterPlan#NODES_MAX} nodes
     */
    public static PeerAddresses of(Collection<String> entries, String advertised) {
        String self = normal(advertised);
        TreeSet<String> all = new TreeSet<>();
        for (String entry : entries) {
            String address = normal(entry);
            if (!all.add(address)) {
                throw new IllegalArgumentException("peer " + address + " is listed twice");
            }
        }
        all.add(self);
        if (all.size() > MOST) {
            throw new IllegalArgumentException(
                    "the list has " + all.size() + " nodes including this one, but a cluster can have at most " + MOST);
        }
        return new PeerAddresses(self, List.copyOf(all));
    }

    /** Returns the addresses of the other nodes. */
    public List<String> others() {
        return all.stream().filter(address -> !address.equals(self)).toList();
    }

    /** Returns the address of the only node that may propose the initial topology. */
    public String founder() {
        return all.get(0);
    }

    /** Returns the canonical {@code host:port} form: lower case, with an IPv6 host in brackets and in one spelling. */
    public static String normal(String entry) {
        String text = entry.trim().toLowerCase(Locale.ROOT);
        if (BARE_IPV6.matcher(text).matches()) {
            text = "[" + text + "]";
        }
        Matcher bracketed = BRACKETED.matcher(text);
        if (bracketed.matches()) {
            return "[" + ipv6(entry, bracketed.group(1)) + "]:" + port(entry, bracketed.group(2));
        }
        Matcher named = NAMED.matcher(text);
        if (named.matches()) {
            return named.group(1) + ":" + port(entry, named.group(2));
        }
        throw malformed(entry);
    }

    /** Describes how another node's list differs from this one; empty if they have the same addresses. */
    public String difference(Collection<String> other) {
        List<String> missing = new ArrayList<>(all);
        missing.removeAll(other);
        List<String> extra = new ArrayList<>(new TreeSet<>(other));
        extra.removeAll(all);
        String without = missing.isEmpty() ? "" : "without " + String.join(", ", missing);
        String with = extra.isEmpty() ? "" : "with " + String.join(", ", extra);
        return without + (without.isEmpty() || with.isEmpty() ? "" : " and ") + with;
    }

    private static String ipv6(String entry, String literal) {
        try {
            // The brackets make the JDK parse a literal, so there is no DNS lookup.
            InetAddress address = InetAddress.getByName("[" + literal + "]");
            if (address instanceof Inet6Address) {
                return address.getHostAddress();
            }
            // An IPv4-mapped address is rejected, because it would be a second spelling of an IPv4 address.
            throw malformed(entry);
        } catch (UnknownHostException e) {
            throw malformed(entry);
        }
    }

    private static int port(String entry, String digits) {
        if (digits == null) {
            return DEFAULT_PORT;
        }
        int port = Integer.parseInt(digits);
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("the port of peer \"" + entry + "\" must be between 1 and 65535");
        }
        return port;
    }

    private static IllegalArgumentException malformed(String entry) {
        return new IllegalArgumentException(
                "peer \"" + entry + "\" is not an address: expected host, host:port, [IPv6] or [IPv6]:port");
    }
}
