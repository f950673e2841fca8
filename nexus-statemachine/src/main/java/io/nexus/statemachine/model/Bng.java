package io.nexus.statemachine.model;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A BNG as a RADIUS packet identifies it. No single attribute is enough: factory settings repeat both names and addresses,
 * and a packet may carry either (RFC 2866, section 4.1). An empty component is unknown.
 *
 * @param name NAS-Identifier
 * @param ipv4 NAS-IP-Address
 * @param ipv6 NAS-IPv6-Address
 * @param source the source address of the packet, which may be that of a proxy
 */
public record Bng(String name, String ipv4, String ipv6, String source) implements Comparable<Bng> {
    /** The limit of each component, in bytes of UTF-8. */
    public static final int COMPONENT_BYTES_MAX = 64;

    /** The source of a BNG on the API. No IP address looks like it. */
    private static final String API_SOURCE = "API";

    private static final Comparator<Bng> ORDER = Comparator.comparing(Bng::name)
            .thenComparing(Bng::ipv4)
            .thenComparing(Bng::ipv6)
            .thenComparing(Bng::source);

    public Bng {
        TextLimit.require("NAS-Identifier", name, COMPONENT_BYTES_MAX);
        TextLimit.require("NAS-IP-Address", ipv4, COMPONENT_BYTES_MAX);
        TextLimit.require("NAS-IPv6-Address", ipv6, COMPONENT_BYTES_MAX);
        TextLimit.require("source address", source, COMPONENT_BYTES_MAX);
    }

    public static Bng named(String name) {
        return new Bng(name, "", "", "");
    }

    /** Returns the BNG that calls the API with this gateway id. */
    public static Bng ofApi(String gateway) {
        return new Bng(gateway, "", "", API_SOURCE);
    }

    public boolean isOnApi() {
        return source.equals(API_SOURCE);
    }

    /** True if an operator may mean this RADIUS BNG by this name, NAS address or source address. */
    public boolean isCalled(String label) {
        return !isOnApi() && !label.isEmpty() && (hasLabel(label) || source.equals(label));
    }

    public boolean hasAddress() {
        return !ipv4.isEmpty() || !ipv6.isEmpty();
    }

    public boolean isAnonymous() {
        return name.isEmpty() && !hasAddress();
    }

    /** True if one attribute agrees and none disagrees. The source is not compared, because proxies change it. */
    public boolean mayBe(Bng other) {
        if (differ(name, other.name)) {
            return false;
        }
        if (differ(ipv4, other.ipv4) || differ(ipv6, other.ipv6)) {
            // FreeRADIUS fills in a missing NAS address with the source address.
            return agree(name, other.name)
                    && agree(source, other.source)
                    && (isAddressTheSource() || other.isAddressTheSource());
        }
        return sharesAttributeWith(other) || (isAnonymous() && other.isAnonymous());
    }

    /** Like {@link #mayBe}, and the packets came from the same source as far as that is known. */
    public boolean mayBeSenderOf(Bng other) {
        return mayBe(other) && !differ(source, other.source);
    }

    /** True if both carry exactly the same attributes, and the sources do not disagree. */
    public boolean isIdenticalTo(Bng other) {
        return name.equals(other.name)
                && ipv4.equals(other.ipv4)
                && ipv6.equals(other.ipv6)
                && !differ(source, other.source);
    }

    public boolean sharesAttributeWith(Bng other) {
        return agree(name, other.name) || agree(ipv4, other.ipv4) || agree(ipv6, other.ipv6);
    }

    /**
     * True if the gateway id of an {@link Attachment} may refer to this BNG. Feature level 0 may have stored each octet of a
     * name as one character.
     */
    public boolean hasLabel(String gateway) {
        if (gateway.isEmpty()) {
            return isAnonymous();
        }
        return gateway.equals(name)
                || gateway.equals(ipv4)
                || gateway.equals(ipv6)
                || gateway.equals(new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
    }

    /**
     * Returns this BNG with its unknown attributes taken from a later packet. The later source wins, because accounting
     * may take another path.
     */
    public Bng completedBy(Bng later) {
        return new Bng(
                name.isEmpty() ? later.name : name,
                ipv4.isEmpty() ? later.ipv4 : ipv4,
                ipv6.isEmpty() ? later.ipv6 : ipv6,
                later.source.isEmpty() ? source : later.source);
    }

    /** Returns the name and an address, for display. */
    public String describe() {
        String address = ipv4.isEmpty() ? ipv6 : ipv4;
        if (name.isEmpty() || address.isEmpty()) {
            return name + address;
        }
        return name + " (" + address + ")";
    }

    /** A command looks its BNG up many times, and the generated methods are slow until C2 has compiled them. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bng bng
                && name.equals(bng.name)
                && ipv4.equals(bng.ipv4)
                && ipv6.equals(bng.ipv6)
                && source.equals(bng.source);
    }

    @Override
    public int hashCode() {
        return ((name.hashCode() * 31 + ipv4.hashCode()) * 31 + ipv6.hashCode()) * 31 + source.hashCode();
    }

    @Override
    public int compareTo(Bng other) {
        return ORDER.compare(this, other);
    }

    /** True if the packet came from its NAS address, and that is no loopback address, which unconfigured BNGs share. */
    public boolean isSentFromNasAddress() {
        return isAddressTheSource() && !source.startsWith("127.") && !source.equals("::1");
    }

    private boolean isAddressTheSource() {
        return agree(ipv4, source) || agree(ipv6, source);
    }

    private static boolean agree(String a, String b) {
        return !a.isEmpty() && a.equals(b);
    }

    private static boolean differ(String a, String b) {
        return !a.isEmpty() && !b.isEmpty() && !a.equals(b);
    }
}
