package io.nexus.server.config;

import io.nexus.server.config.RadiusClient.Upstream;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses and resolves the address of an AAA server: {@code HOST} or {@code HOST:AUTH:ACCT}. It may block on DNS. */
final class UpstreamResolver {
    private static final Pattern SYNTAX =
            Pattern.compile("(?:\\[([^\\]]+)\\]|([^:\\[\\]]+))(?::([0-9]{1,5}):([0-9]{1,5}))?");
    /** For example, {@code ::1:1812:1813} is a valid IPv6 address, but its writer probably meant two ports. */
    private static final Pattern ENDS_LIKE_PORTS = Pattern.compile(".*:[0-9]{4,5}:[0-9]{4,5}");
    /** The choice among a name's addresses must not depend on their order in DNS, which may rotate. */
    private static final Comparator<byte[]> IPV4_THEN_LOWEST =
            Comparator.<byte[]>comparingInt(bytes -> bytes.length).thenComparing(Arrays::compareUnsigned);

    private static final int PORT_MAX = 65_535;

    private final List<InetSocketAddress> ownAddresses;
    private final NameService names;

    /** Finds the addresses of a host, as {@link InetAddress#getAllByName} does. */
    @FunctionalInterface
    interface NameService {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    UpstreamResolver(RadiusConfig config, NameService names) {
        this.names = names;
        ownAddresses = Stream.of(config.authAddr(), config.acctAddr())
                .filter(Objects::nonNull)
                .map(address -> new InetSocketAddress(address.host(), address.port()))
                .toList();
    }

    /** Returns unresolved socket addresses if the name service does not know the host. */
    Parsed<Upstream> resolve(String text) {
        boolean isBareIpv6 = text.contains(":")
                && AddressText.parseAddress(text).isOk()
                && !ENDS_LIKE_PORTS.matcher(text).matches();
        Matcher parts = SYNTAX.matcher(isBareIpv6 ? "[" + text + "]" : text);
        String host = parts.matches() ? Objects.requireNonNullElse(parts.group(1), parts.group(2)) : "";
        if (!HostPort.isHost(host)) {
            return ValueKind.expected(
                    "HOST, or HOST:AUTH:ACCT like 10.0.5.1:1812:1813 or \"[2001:db8::5]:1812:1813\"", text);
        }
        int auth = parts.group(3) == null ? RadiusConfig.AUTH_PORT : Integer.parseInt(parts.group(3));
        int accounting = parts.group(4) == null ? RadiusConfig.ACCT_PORT : Integer.parseInt(parts.group(4));
        if (Math.min(auth, accounting) < 1 || Math.max(auth, accounting) > PORT_MAX) {
            return ValueKind.expected("ports from 1 to " + PORT_MAX, text);
        }
        Parsed<Prefix> literal = AddressText.parseAddress(host);
        if (!literal.isOk() && (host.contains(":") || host.matches("[0-9.]+"))) {
            return Parsed.bad("%s", String.valueOf(literal.problem())); // The JDK would read 10.5.1 as 10.5.0.1.
        }
        try {
            InetAddress address = Stream.of(names.addresses(host))
                    .min(Comparator.comparing(InetAddress::getAddress, IPV4_THEN_LOWEST))
                    .orElseThrow();
            return check(
                    text,
                    new Upstream(new InetSocketAddress(address, auth), new InetSocketAddress(address, accounting)));
        } catch (UnknownHostException e) {
            return Parsed.ok(new Upstream(
                    InetSocketAddress.createUnresolved(host, auth),
                    InetSocketAddress.createUnresolved(host, accounting)));
        }
    }

    private Parsed<Upstream> check(String text, Upstream upstream) {
        InetAddress address = upstream.auth().getAddress();
        if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
            return ValueKind.expected("the address of one server", text);
        }
        return ownAddresses.contains(upstream.auth()) || ownAddresses.contains(upstream.accounting())
                ? Parsed.bad(
                        "%s is this node, which would forward requests to itself; name the AAA server, with its"
                                + " ports as HOST:AUTH:ACCT if it runs on this machine",
                        ValueKind.quoted(text))
                : Parsed.ok(upstream);
    }
}
