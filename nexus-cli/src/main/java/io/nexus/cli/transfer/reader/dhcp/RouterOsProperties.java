package io.nexus.cli.transfer.reader.dhcp;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The {@code name=value} pairs of one RouterOS entry. Passwords and keys are dropped, so that nothing can show them. */
final class RouterOsProperties {
    private static final List<String> SECRET_SUFFIXES = List.of("password", "secret", "passphrase", "psk", "key");
    private static final Pattern SECRET = Pattern.compile(
            "(?:" + String.join("|", SECRET_SUFFIXES) + ")[=:](?:\"(?:[^\"\\\\]++|\\\\.)*+\"?|\\S*+)",
            Pattern.CASE_INSENSITIVE);
    /** The entry that {@code set} changes: {@code [ find name=a ]}, or a number, id or name. */
    private static final Pattern SELECTOR = Pattern.compile(
            "\\s*+(?:\\[\\s*+find\\b(?:\\s++where\\b)?((?:[^\"\\]]++|\"(?:[^\"\\\\]++|\\\\.)*+\")*+)]|[^\\s=\\[]++(?=\\s))");

    private static final Pattern NAME = Pattern.compile("[a-z.][a-z0-9.-]{0,63}");

    /** Reports text that is not a list of properties. The message quotes none of it. */
    static final class SyntaxException extends Exception {
        private static final long serialVersionUID = 1L;

        SyntaxException(String message) {
            super(message, null, false, false);
        }
    }

    private final Map<String, String> values = new LinkedHashMap<>();
    private String target = "";

    private RouterOsProperties() {}

    /** Parses the arguments of an {@code add} command. */
    static RouterOsProperties ofCommand(String text) throws SyntaxException {
        return parse(text.endsWith(";") ? text.substring(0, text.length() - 1) : text, true);
    }

    /**
     * Parses the arguments of a {@code set} command. For example, {@code [find name=a] remote-address=10.0.0.1} has both
     * properties.
     *
     * @param keys the conditions of {@code find} that count as properties
     */
    static RouterOsProperties ofChange(String text, Set<String> keys) throws SyntaxException {
        Matcher selector = SELECTOR.matcher(text);
        if (!selector.lookingAt()) {
            return ofCommand(text);
        }
        RouterOsProperties properties = ofCommand(text.substring(selector.end()));
        if (selector.group(1) != null) {
            Map<String, String> conditions = ofCommand(selector.group(1)).values;
            conditions.keySet().retainAll(keys);
            conditions.forEach(properties.values::putIfAbsent);
        } else {
            properties.target = selector.group().strip();
        }
        return properties;
    }

    static RouterOsProperties of(Map<String, String> values) {
        RouterOsProperties properties = new RouterOsProperties();
        properties.values.putAll(values);
        return properties;
    }

    /** Returns whether a lower-case name is that of a password or key. */
    static boolean isSecret(String name) {
        for (String suffix : SECRET_SUFFIXES) {
            if (name.endsWith(suffix)) {
                return true;
            }
        }
        return false;
    }

    /** Removes passwords and keys from text that need not be a valid command. */
    static String withoutSecrets(String text) {
        return SECRET.matcher(text).replaceAll("");
    }

    /** Parses an entry of {@code print}, where RouterOS 7 leaves values with spaces and quotes unquoted. */
    static RouterOsProperties ofListing(String text) throws SyntaxException {
        return parse(text, false);
    }

    /** Returns a value without quotes and escapes, or empty. */
    String get(String name) {
        return values.getOrDefault(name, "");
    }

    /** Returns the items of a value that is a list with commas. */
    List<String> list(String name) {
        return Arrays.stream(get(name).split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Returns the number, id or name by which {@code set} selects the entry, or empty. */
    String target() {
        return target;
    }

    boolean isSet(String name) {
        return get(name).equals("yes") || get(name).equals("true");
    }

    Set<String> names() {
        return values.keySet();
    }

    private static RouterOsProperties parse(String text, boolean isCommand) throws SyntaxException {
        RouterOsProperties properties = new RouterOsProperties();
        String previous = "";
        int at = 0;
        while (at < text.length()) {
            if (text.charAt(at) <= ' ') {
                at++;
                continue;
            }
            int end = wordEnd(text, at);
            int equals = at;
            while (equals < end && text.charAt(equals) != '=') {
                equals++;
            }
            String name = text.substring(at, equals);
            if (equals < end && NAME.matcher(name).matches() && !properties.values.containsKey(name)) {
                int close = text.startsWith("\"", equals + 1) ? closingQuote(text, equals + 2) : 0;
                if (close < 0 && isCommand) {
                    throw new SyntaxException("A quote is not closed.");
                }
                properties.values.put(
                        name,
                        close > 0 ? unescape(text.substring(equals + 2, close)) : text.substring(equals + 1, end));
                end = close > 0 ? close + 1 : end;
                previous = name;
            } else if (isCommand && name.startsWith("!") && equals == end) {
                previous = ""; // A verbose export writes a property that is not set as !name.
            } else if (isCommand) {
                throw new SyntaxException("The command has a repeated property, or a word that is not name=value.");
            } else if (!previous.isEmpty()) {
                end = nextProperty(text, end);
                properties.values.merge(previous, " " + text.substring(at, end), String::concat);
                previous = "";
            }
            at = end;
        }
        properties.values.keySet().removeIf(RouterOsProperties::isSecret);
        return properties;
    }

    private static int wordEnd(String text, int from) {
        int end = from;
        while (end < text.length() && text.charAt(end) > ' ') {
            end++;
        }
        return end;
    }

    /** Returns the end of the last word before the next one that has an equals sign. */
    private static int nextProperty(String text, int from) {
        int equals = text.indexOf('=', from);
        return equals < 0 ? text.length() : Math.max(from, text.lastIndexOf(' ', equals));
    }

    private static int closingQuote(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) != '"') {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        return at < text.length() ? at : -1;
    }

    /** Resolves the escapes of a quoted value, in which each non-ASCII octet is a backslash and two upper-case hex digits. */
    private static String unescape(String quoted) {
        if (quoted.indexOf('\\') < 0) {
            return quoted;
        }
        byte[] raw = quoted.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream octets = new ByteArrayOutputStream(raw.length);
        int at = 0;
        while (at < raw.length) {
            if (raw[at] != '\\') {
                octets.write(raw[at++]);
            } else if (at + 2 < raw.length && isUpperHex(raw[at + 1]) && isUpperHex(raw[at + 2])) {
                octets.write(HexFormat.fromHexDigit(raw[at + 1]) << 4 | HexFormat.fromHexDigit(raw[at + 2]));
                at += 3;
            } else {
                int known = "_nrtabfv".indexOf(raw[at + 1]);
                octets.write(known < 0 ? raw[at + 1] : " \n\r\t\007\b\f\013".charAt(known));
                at += 2;
            }
        }
        return Identifiers.text(octets.toByteArray());
    }

    private static boolean isUpperHex(byte c) {
        return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'F');
    }
}
