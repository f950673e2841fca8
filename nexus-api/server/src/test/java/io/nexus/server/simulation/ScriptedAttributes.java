package io.nexus.server.simulation;

import io.nexus.server.radius.transport.UdpCaller;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;

/** Translates the keys of a {@link PacketScript} into RADIUS attributes. */
final class ScriptedAttributes {
    private static final Map<String, String> NAMES = Map.ofEntries(
            Map.entry("user", "User-Name"),
            Map.entry("id", "Acct-Session-Id"),
            Map.entry("bng", "NAS-Identifier"),
            Map.entry("nas-ip", "NAS-IP-Address"),
            Map.entry("mac", "Calling-Station-Id"),
            Map.entry("port", "NAS-Port"),
            Map.entry("port-id", "NAS-Port-Id"),
            Map.entry("circuit", "ADSL-Agent-Circuit-Id"),
            Map.entry("remote", "ADSL-Agent-Remote-Id"),
            Map.entry("static", "reply:" + Answer.IPV4),
            Map.entry("ip", Answer.IPV4),
            Map.entry("prefix", Answer.PREFIX),
            Map.entry("class", "Class"),
            Map.entry("bundle", "Acct-Multi-Session-Id"),
            Map.entry("links", "Acct-Link-Count"),
            Map.entry("age", "Acct-Session-Time"),
            Map.entry("delay", "Acct-Delay-Time"),
            Map.entry("timestamp", "Event-Timestamp"));
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "MMM ppd yyyy HH:mm:ss 'UTC'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    private ScriptedAttributes() {}

    static boolean isKey(String key) {
        return NAMES.containsKey(key) || key.matches("(reply:)?[A-Z3].*");
    }

    /** Adds, replaces or removes the attribute of each key. A RADIUS name wins over a short key. */
    static void apply(Map<String, String> keys, long nowMillis, Map<String, String> attributes) {
        keys.forEach((key, value) -> {
            if (NAMES.containsKey(key)) {
                attributes.put(NAMES.get(key), value.isEmpty() ? "" : expand(key, value, nowMillis));
            }
        });
        keys.forEach((key, value) -> {
            if (isKey(key) && !NAMES.containsKey(key)) {
                requireKnown(key, value);
                attributes.put(key, value.replace("&", Packet.NEXT_VALUE));
            }
        });
        attributes.values().removeIf(String::isEmpty);
    }

    /** The HTTP routes would ignore a misspelt attribute, but the codec rejects it. */
    private static void requireKnown(String key, String value) {
        if (!value.isEmpty() && !key.equals(UdpCaller.VECTOR) && !key.equals("Alc-Sub-Serv-Activate")) {
            try {
                var unused = AttributeDictionary.encode(key.replace("reply:", ""), value.split("&", -1)[0]);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
            }
        }
    }

    private static String expand(String key, String value, long nowMillis) {
        return switch (key) {
            case "user" -> value.contains("@") ? value : value + "@" + Isp.REALM;
            case "mac" -> "02:00:00:00:00:" + HexFormat.of().toHexDigits(Byte.parseByte(value));
            case "circuit", "remote" ->
                "0x" + HexFormat.of().formatHex((key + "-" + value).getBytes(StandardCharsets.UTF_8));
            case "timestamp" -> DATE.format(Instant.ofEpochMilli(nowMillis + ScriptStep.millis(value)));
            default -> value;
        };
    }
}
