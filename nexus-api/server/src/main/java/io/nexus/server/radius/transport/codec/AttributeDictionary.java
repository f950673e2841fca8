package io.nexus.server.radius.transport.codec;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates between attributes and the names and text values that FreeRADIUS uses for them. Stored line identities are
 * hashes of these values, so they must equal what rlm_rest sends. Stateless.
 */
public final class AttributeDictionary {
    /** Each line has the vendor (0 for none), the number, the name, the {@link ValueType} and the names of values. */
    private static final String TABLE = """
            0 1 User-Name TEXT
            0 4 NAS-IP-Address IPV4
            0 5 NAS-Port INTEGER
            0 6 Service-Type INTEGER Login-User=1 Framed-User=2 Administrative-User=6 NAS-Prompt-User=7
            0 7 Framed-Protocol INTEGER PPP=1
            0 8 Framed-IP-Address IPV4
            0 9 Framed-IP-Netmask IPV4
            0 11 Filter-Id TEXT
            0 12 Framed-MTU INTEGER
            0 18 Reply-Message TEXT
            0 22 Framed-Route TEXT
            0 25 Class OCTETS
            0 27 Session-Timeout INTEGER
            0 28 Idle-Timeout INTEGER
            0 29 Termination-Action INTEGER Default=0 RADIUS-Request=1
            0 30 Called-Station-Id TEXT
            0 31 Calling-Station-Id TEXT
            0 32 NAS-Identifier TEXT
            0 40 Acct-Status-Type INTEGER Start=1 Stop=2 Interim-Update=3 Accounting-On=7 Accounting-Off=8
            0 41 Acct-Delay-Time INTEGER
            0 42 Acct-Input-Octets INTEGER
            0 43 Acct-Output-Octets INTEGER
            0 44 Acct-Session-Id TEXT
            0 46 Acct-Session-Time INTEGER
            0 50 Acct-Multi-Session-Id TEXT
            0 51 Acct-Link-Count INTEGER
            0 52 Acct-Input-Gigawords INTEGER
            0 53 Acct-Output-Gigawords INTEGER
            0 55 Event-Timestamp INTEGER
            0 61 NAS-Port-Type INTEGER Async=0 Virtual=5 Ethernet=15
            0 62 Port-Limit INTEGER
            0 64 Tunnel-Type TAGGED_INTEGER PPTP=1 L2F=2 L2TP=3
            0 66 Tunnel-Client-Endpoint TAGGED_TEXT
            0 67 Tunnel-Server-Endpoint TAGGED_TEXT
            0 85 Acct-Interim-Interval INTEGER
            0 87 NAS-Port-Id TEXT
            0 88 Framed-Pool TEXT
            0 95 NAS-IPv6-Address IPV6
            0 97 Framed-IPv6-Prefix IPV6_PREFIX
            0 99 Framed-IPv6-Route TEXT
            0 100 Framed-IPv6-Pool TEXT
            0 123 Delegated-IPv6-Prefix IPV6_PREFIX
            0 136 Management-Privilege-Level INTEGER
            0 168 Framed-IPv6-Address IPV6
            0 169 DNS-Server-IPv6-Address IPV6
            0 171 Delegated-IPv6-Prefix-Pool TEXT
            0 172 Stateful-IPv6-Address-Pool TEXT
            9 1 Cisco-AVPair TEXT
            9 52 Cisco-Parent-Session-Id TEXT
            9 251 Cisco-Service-Info TEXT
            11 1 HP-Privilege-Level INTEGER
            171 1 Dlink-User-Level INTEGER
            311 28 MS-Primary-DNS-Server IPV4
            311 29 MS-Secondary-DNS-Server IPV4
            529 135 Ascend-Client-Primary-DNS IPV4
            529 146 Ascend-Assign-IP-Global-Pool TEXT
            1588 1 Brocade-Auth-Role TEXT
            1916 201 Extreme-CLI-Authorization INTEGER
            1991 1 Foundry-Privilege-Level INTEGER
            2011 29 Huawei-Exec-Privilege INTEGER
            2011 88 Huawei-Framed-Pool TEXT
            2011 94 Huawei-VPN-Instance TEXT
            2011 96 Huawei-Tunnel-Group-Name TEXT
            2011 135 Huawei-Primary-DNS IPV4
            2011 138 Huawei-Domain-Name TEXT
            2011 153 Huawei-User-Mac TEXT
            2011 154 Huawei-DNS-Server-IPv6-address IPV6
            2011 157 Huawei-Framed-Pool-Group TEXT
            2011 158 Huawei-Framed-IPv6-Address IPV6
            2011 185 Huawei-Service-Info TEXT
            2011 191 Huawei-Delegated-IPv6-Prefix-Pool TEXT
            2352 1 Client-DNS-Pri IPV4
            2352 4 Context-Name TEXT
            2352 36 Ip-Address-Pool-Name TEXT
            2352 72 TTY-Level-Max INTEGER
            2352 73 TTY-Level-Start INTEGER
            2352 75 Tunnel-Profile TEXT
            2352 96 Agent-Remote-Id OCTETS
            2352 97 Agent-Circuit-Id OCTETS
            2352 145 Mac-Addr TEXT
            2352 207 RB-IPV6-DNS TEXT
            2636 1 Juniper-Local-User-Name TEXT
            2636 31 Juniper-Primary-Dns IPV4
            2636 36 Juniper-Ip-Pool-Name TEXT
            3076 217 ASA-Address-Pools TEXT
            3076 218 ASA-IPv6-Address-Pools TEXT
            3375 1 F5-LTM-User-Role INTEGER
            3561 1 ADSL-Agent-Circuit-Id OCTETS
            3561 2 ADSL-Agent-Remote-Id OCTETS
            3902 1 ZTE-Client-DNS-Pri TEXT
            3902 4 ZTE-Context-Name TEXT
            3902 104 ZTE-SW-Privilege INTEGER
            4874 1 ERX-Virtual-Router-Name TEXT
            4874 2 ERX-Address-Pool-Name TEXT
            4874 4 ERX-Primary-Dns IPV4
            4874 18 ERX-Cli-Initial-Access-Level TEXT
            4874 24 ERX-Pppoe-Description TEXT
            4874 47 ERX-Ipv6-Primary-Dns IPV6
            4874 56 ERX-Dhcp-Mac-Addr TEXT
            4874 64 ERX-Tunnel-Group TEXT
            4874 65 ERX-Service-Activate TAGGED_TEXT
            4874 83 ERX-Service-Session TEXT
            4874 91 ERX-Tunnel-Switch-Profile TEXT
            4874 129 ERX-IPv6-NdRa-Prefix IPV6_PREFIX
            4874 157 ERX-IPv6-NdRa-Pool-Name TEXT
            4874 161 ERX-IPv6-Delegated-Pool-Name TEXT
            4874 182 ERX-Acc-Loop-Remote-Id TEXT
            6527 1 Timetra-Access INTEGER
            6527 4 Timetra-Profile TEXT
            6527 9 Alc-Primary-Dns IPV4
            6527 12 Alc-Subsc-Prof-Str TEXT
            6527 13 Alc-SLA-Prof-Str TEXT
            6527 17 Alc-Retail-Serv-Id INTEGER
            6527 27 Alc-Client-Hardware-Addr TEXT
            6527 31 Alc-MSAP-Serv-Id INTEGER
            6527 46 Alc-Tunnel-Group TEXT
            6527 99 Alc-Ipv6-Address IPV6
            6527 105 Alc-Ipv6-Primary-Dns IPV6
            6527 131 Alc-Delegated-IPv6-Pool TEXT
            6527 151 Attr-26.6527.151 OCTETS
            6527 181 Alc-SLAAC-IPv6-Pool TEXT
            10415 1 3GPP-IMSI TEXT
            10415 10 3GPP-NSAPI TEXT
            10415 17 3GPP-IPv6-DNS-Servers OCTETS
            12356 6 Fortinet-Access-Profile TEXT
            14823 4 Aruba-Admin-Role TEXT
            14988 3 Mikrotik-Group TEXT
            14988 8 Mikrotik-Rate-Limit TEXT
            14988 19 Mikrotik-Address-List TEXT
            14988 22 Mikrotik-Delegated-IPv6-Pool TEXT
            25461 1 PaloAlto-Admin-Role TEXT
            25506 29 H3C-Exec-Privilege INTEGER
            25506 104 H3C-VPN-Instance TEXT
            25506 135 H3C-Client-Primary-DNS IPV4
            30065 2 Arista-User-Priv-Level INTEGER
            54268 158 NetElastic-Framed-IPv6-Address IPV6
            """;

    /** A name with an optional tag (RFC 2868, section 3), as in {@code ERX-Service-Activate:1}. */
    private static final Pattern TAGGED_NAME = Pattern.compile("(.+):([12]?[0-9]|3[01])");

    private static final int VENDOR_ID_BYTES = 4;
    private static final Map<Long, Definition> BY_NUMBER = new HashMap<>();
    private static final Map<String, Definition> BY_LOWER_CASE_NAME = new HashMap<>();

    /** @param valueNames the names of an enumeration by their decimal values */
    private record Definition(int vendor, int number, String name, ValueType type, Map<String, String> valueNames) {}

    static {
        TABLE.lines().map(line -> line.split(" ", -1)).forEach(words -> {
            Map<String, String> valueNames = new HashMap<>();
            Arrays.stream(words, 4, words.length)
                    .map(pair -> pair.split("=", 2))
                    .forEach(pair -> valueNames.put(pair[1], pair[0]));
            Definition definition = new Definition(
                    Integer.parseInt(words[0]),
                    Integer.parseInt(words[1]),
                    words[2],
                    ValueType.valueOf(words[3]),
                    valueNames);
            BY_NUMBER.put(key(definition.vendor, definition.number), definition);
            BY_LOWER_CASE_NAME.put(definition.name.toLowerCase(Locale.ROOT), definition);
        });
    }

    private AttributeDictionary() {}

    /** Returns the names of all attributes in the table. */
    public static List<String> names() {
        return BY_NUMBER.values().stream().map(Definition::name).sorted().toList();
    }

    /** Returns the table's spelling of a name, without a tag, or null if the table lacks the attribute. */
    public static @Nullable String canonicalName(String name) {
        Definition definition = byName(name);
        return definition == null ? null : definition.name;
    }

    /** Returns a new map with the values of each attribute in their order. It omits unknown and invalid attributes. */
    public static Map<String, List<String>> decode(List<Attribute> attributes) {
        Map<String, List<String>> values = new HashMap<>();
        for (Attribute attribute : attributes) {
            int vendor = vendorOf(attribute);
            for (Attribute part : partsOf(attribute, vendor)) {
                Definition definition = BY_NUMBER.get(key(vendor, part.type()));
                String text = definition == null ? null : text(definition, part);
                if (definition != null && text != null) {
                    values.computeIfAbsent(definition.name, name -> new ArrayList<>(1))
                            .add(text);
                }
            }
        }
        return values;
    }

    /**
     * Returns a new list without the attributes whose name and value match. An invalid value counts as empty. A
     * Vendor-Specific attribute keeps its other parts.
     */
    public static List<Attribute> without(List<Attribute> attributes, BiPredicate<String, String> isRemoved) {
        List<Attribute> kept = new ArrayList<>();
        for (Attribute attribute : attributes) {
            int vendor = vendorOf(attribute);
            List<Attribute> parts = new ArrayList<>(partsOf(attribute, vendor));
            boolean isChanged = parts.removeIf(part -> {
                Definition definition = BY_NUMBER.get(key(vendor, part.type()));
                String text = definition == null ? null : text(definition, part);
                return definition != null && isRemoved.test(definition.name, text == null ? "" : text);
            });
            if (!isChanged) {
                kept.add(attribute);
            } else if (!parts.isEmpty()) {
                kept.add(vendorSpecific(vendor, parts));
            }
        }
        return kept;
    }

    /**
     * Encodes one attribute. The case of the name does not matter.
     *
     * @throws IllegalArgumentException if the table lacks the name, or the value does not fit the attribute
     */
    public static Attribute encode(String name, String value) {
        Definition definition = byName(name);
        if (definition == null) {
            throw new IllegalArgumentException("Nexus does not know the attribute.");
        }
        String text = value;
        for (Map.Entry<String, String> named : definition.valueNames.entrySet()) {
            text = named.getValue().equalsIgnoreCase(value) ? named.getKey() : text;
        }
        int colon = tagColon(name);
        int tag = colon < 0 ? 0 : Integer.parseInt(name.substring(colon + 1));
        Attribute attribute = new Attribute(definition.number, definition.type.encode(text, tag));
        return definition.vendor == 0 ? attribute : vendorSpecific(definition.vendor, List.of(attribute));
    }

    /** Returns a value as {@link #decode} spells it, such as {@code PPP} for 1, or null if it does not fit the attribute. */
    public static @Nullable String canonicalValue(String name, String value) {
        Definition definition = byName(name);
        if (definition == null || definition.type == ValueType.TEXT || definition.type == ValueType.TAGGED_TEXT) {
            return value;
        }
        try {
            return text(
                    definition, partsOf(encode(name, value), definition.vendor).get(0));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static @Nullable Definition byName(String name) {
        int colon = tagColon(name);
        return BY_LOWER_CASE_NAME.get((colon < 0 ? name : name.substring(0, colon)).toLowerCase(Locale.ROOT));
    }

    /** Returns the index of the colon before the tag, or -1 if the name has no tag. */
    private static int tagColon(String name) {
        int colon = name.lastIndexOf(':');
        return colon >= 0 && TAGGED_NAME.matcher(name).matches() ? colon : -1;
    }

    private static @Nullable String text(Definition definition, Attribute attribute) {
        String text = definition.type.decode(attribute.value());
        return text == null ? null : definition.valueNames.getOrDefault(text, text);
    }

    private static long key(int vendor, int number) {
        return (long) vendor << Byte.SIZE | number;
    }

    static int vendorOf(Attribute attribute) {
        return attribute.type() == Attribute.VENDOR_SPECIFIC && attribute.value().length > VENDOR_ID_BYTES
                ? ByteBuffer.wrap(attribute.value()).getInt()
                : 0;
    }

    /** Returns a standard attribute itself, and a vendor's attributes if they have the layout of RFC 2865, section 5.26. */
    static List<Attribute> partsOf(Attribute attribute, int vendor) {
        if (vendor == 0) {
            return List.of(attribute);
        }
        byte[] value = attribute.value();
        List<Attribute> parts = new ArrayList<>();
        int at = VENDOR_ID_BYTES;
        while (at < value.length) {
            int end = at + (at + 1 < value.length ? Byte.toUnsignedInt(value[at + 1]) : 0);
            if (end < at + Attribute.HEADER_BYTES || end > value.length) {
                return List.of();
            }
            parts.add(new Attribute(
                    Byte.toUnsignedInt(value[at]), Arrays.copyOfRange(value, at + Attribute.HEADER_BYTES, end)));
            at = end;
        }
        return parts;
    }

    static Attribute vendorSpecific(int vendor, List<Attribute> parts) {
        ByteBuffer value = ByteBuffer.allocate(VENDOR_ID_BYTES
                        + parts.stream().mapToInt(Attribute::size).sum())
                .putInt(vendor);
        parts.forEach(
                part -> value.put((byte) part.type()).put((byte) part.size()).put(part.value()));
        return new Attribute(Attribute.VENDOR_SPECIFIC, value.array());
    }
}
