package io.nexus.server.config;

import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.common.DurationText;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The type and range of a configuration value, with its parser.
 *
 * @param description the type and range, as the configuration reference shows them
 * @param list true for a list, which is a YAML sequence in the file and comma-separated in the environment
 * @param number true if the file must give an unquoted number
 * @param read parses one value or list element; a failure says what was expected
 */
public record ValueKind(String description, boolean list, boolean number, Function<String, Parsed<Object>> read) {
    private static final String AUTO = "auto";
    private static final String FILE = "path of a file, relative to this file";
    private static final int PEER_PORT = 9002;
    private static final Pattern AMOUNT = Pattern.compile("([0-9]{1,12})([A-Za-z]+)");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:-]{0,127}");
    private static final Map<String, Long> MILLIS_BY_UNIT =
            Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L);
    private static final Map<String, Long> BYTES_BY_UNIT =
            new TreeMap<>(Map.of("B", 1L, "KiB", 1L << 10, "MiB", 1L << 20, "GiB", 1L << 30));

    /** Parses an environment variable or a default. A list kind returns a {@code List} of values. */
    Parsed<Object> parse(String text) {
        if (!list) {
            return read.apply(text.strip());
        }
        List<Object> values = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            if (!part.isBlank()) {
                Parsed<Object> parsed = read.apply(part.strip());
                if (!parsed.isOk()) {
                    return parsed;
                }
                values.add(parsed.get());
            }
        }
        return Parsed.ok(List.copyOf(values));
    }

    static ValueKind name() {
        return text("letters, digits and . _ : -, at most 128", NAME);
    }

    static ValueKind host() {
        return new ValueKind(
                "host name or IP address",
                false,
                false,
                text -> text.isEmpty() || HostPort.isHost(text)
                        ? Parsed.ok(text)
                        : expected("a host name or IP address without port", text));
    }

    /** An optional IP address of this machine. */
    static ValueKind localAddress() {
        return new ValueKind(
                "IP address",
                false,
                false,
                text -> text.isEmpty() || (AddressText.parseAddress(text).isOk() && HostPort.isHost(text))
                        ? Parsed.ok(text)
                        : expected("an IP address of this machine, without port", text));
    }

    static ValueKind path() {
        return new ValueKind("path of a directory", false, false, text -> {
            try {
                return text.isEmpty() ? expected("a path", text) : Parsed.ok(Path.of(text));
            } catch (InvalidPathException e) {
                return expected("a path", text);
            }
        });
    }

    /** An optional file. The loader resolves a relative path against the directory of the configuration file. */
    static ValueKind file() {
        return new ValueKind(FILE, false, false, text -> {
            try {
                return Parsed.ok(Path.of(text));
            } catch (InvalidPathException e) {
                return expected("a path", text);
            }
        });
    }

    boolean isFile() {
        return description.equals(FILE);
    }

    /** One of the lower-case words, written in any case, such as {@code FALSE}. */
    static ValueKind choice(String... words) {
        String description = "choice of " + String.join(", ", words);
        return new ValueKind(description, false, false, text -> {
            String word = text.toLowerCase(Locale.ROOT);
            return List.of(words).contains(word) ? Parsed.ok(word) : expected("a " + description, text);
        });
    }

    /** A list of SHA-256 hashes. An invalid value is not repeated in the error, because it may be the key itself. */
    static ValueKind hashes() {
        return new ValueKind(
                "list of SHA-256 hashes in hex",
                true,
                false,
                text -> text.matches("[0-9a-fA-F]{64}")
                        ? Parsed.ok(text)
                        : Parsed.bad("expected the SHA-256 hash of a key as 64 hex digits, not the key itself"));
    }

    static ValueKind hosts() {
        return new ValueKind(
                "list of host names",
                true,
                false,
                text -> HostPort.isHost(text) ? Parsed.ok(text) : expected("a host name without port", text));
    }

    /** A listen address. A missing host means all interfaces, and port 0 selects a free port. */
    static ValueKind bind() {
        return new ValueKind("host:port or :port", false, false, text -> {
            HostPort address = HostPort.parse(text, 0);
            return address != null ? Parsed.ok(address) : expected("an address like :9000 or 10.0.0.1:9000", text);
        });
    }

    /** A listen address for other nodes. Port 0 is not allowed, because they must know the port before it is open. */
    static ValueKind fixedBind() {
        return new ValueKind("host:port or :port, port from 1", false, false, text -> {
            HostPort address = HostPort.parse(text, 1);
            return address != null
                    ? Parsed.ok(address)
                    : expected("an address like :9002 or 10.0.0.1:9002, with a port from 1", text);
        });
    }

    /** An optional listen address on one interface. The value is a {@link HostPort}, or the empty string. */
    static ValueKind singleBind(int defaultPort) {
        return new ValueKind("host:port, or host for port " + defaultPort, false, false, text -> {
            if (text.isEmpty()) {
                return Parsed.ok(text);
            }
            boolean lacksPort = HostPort.isHost(text) && !text.matches("[0-9]+");
            HostPort address = lacksPort ? new HostPort(text, defaultPort) : HostPort.parse(text, 1);
            if (address == null) {
                return expected("an address like 10.0.0.1:" + defaultPort + " or [2001:db8::1]:" + defaultPort, text);
            }
            return address.host().matches("[0.:]*")
                    ? Parsed.bad(
                            "%s means all interfaces, but a response must leave from the address that was called;"
                                    + " name one address of this machine, like 10.0.0.1:%d",
                            quoted(text), defaultPort)
                    : Parsed.ok(address);
        });
    }

    /** A list of peer addresses, whose port defaults to the standard peer port. */
    static ValueKind peers() {
        return new ValueKind("list of host:port or host", true, false, text -> {
            HostPort address = HostPort.isHost(text) ? new HostPort(text, PEER_PORT) : HostPort.parse(text, 1);
            return address != null && !address.host().isEmpty()
                    ? Parsed.ok(address)
                    : expected("an address like nexus-1.nexus:9002", text);
        });
    }

    static ValueKind count(int min, int max) {
        String range = "whole number from " + min + " to " + max;
        return new ValueKind(range, false, true, text -> {
            boolean digits = text.matches("-?[0-9]{1,9}");
            int value = digits ? Integer.parseInt(text) : 0;
            return digits && value >= min && value <= max ? Parsed.ok(value) : expected("a " + range, text);
        });
    }

    static ValueKind duration(String min, String max) {
        long minMillis = parseMillis(min);
        long maxMillis = parseMillis(max);
        return new ValueKind("duration from " + min + " to " + max, false, false, text -> {
            long millis = parseMillis(text);
            if (millis < 0) {
                return expected("a duration like 5s (units ms, s, m, h)", text);
            }
            return millis >= minMillis && millis <= maxMillis
                    ? Parsed.ok(Duration.ofMillis(millis))
                    : expected("a duration from " + min + " to " + max, text);
        });
    }

    static ValueKind bytes(String min, String max) {
        long minBytes = parseBytes(min);
        long maxBytes = parseBytes(max);
        return new ValueKind("size from " + min + " to " + max, false, false, text -> {
            long size = parseBytes(text);
            if (size < 0) {
                return expected("a size like 64MiB (units B, KiB, MiB, GiB)", text);
            }
            return size >= minBytes && size <= maxBytes
                    ? Parsed.ok(size)
                    : expected("a size from " + min + " to " + max, text);
        });
    }

    /** A size as an {@code Optional}, which is empty for {@code auto}. */
    static ValueKind bytesOrAuto(String min, String max) {
        return orAuto(bytes(min, max));
    }

    /** A whole number as an {@code Optional}, which is empty for {@code auto}. */
    static ValueKind countOrAuto(int min, int max) {
        return orAuto(count(min, max));
    }

    /** Returns whether the file must give this text as an unquoted number. */
    boolean requiresNumber(String text) {
        return number && !(text.equals(AUTO) && read.apply(text).isOk());
    }

    /** A value of this kind as an {@code Optional}, which is empty for {@code auto}. */
    static ValueKind orAuto(ValueKind kind) {
        return new ValueKind(kind.description + ", or " + AUTO, false, kind.number, text -> {
            if (text.equals(AUTO)) {
                return Parsed.ok(Optional.empty());
            }
            Parsed<Object> value = kind.read.apply(text);
            return value.isOk() ? Parsed.ok(Optional.of(value.get())) : value;
        });
    }

    private static ValueKind text(String description, Pattern pattern) {
        return new ValueKind(
                description,
                false,
                false,
                text -> text.isEmpty() || pattern.matcher(text).matches()
                        ? Parsed.ok(text)
                        : expected(description, text));
    }

    /** Parses a duration, whose amounts are integers like those of a size. Returns -1 if the text is malformed. */
    private static long parseMillis(String text) {
        return text.contains(".")
                ? -1
                : DurationText.parse(text).map(Duration::toMillis).orElse(-1L);
    }

    /** Parses a size into bytes. Returns -1 if the text is malformed. */
    private static long parseBytes(String text) {
        Matcher matcher = AMOUNT.matcher(text);
        Long unit = matcher.matches() ? BYTES_BY_UNIT.get(matcher.group(2)) : null;
        if (unit == null) {
            return -1;
        }
        long number = Long.parseLong(matcher.group(1));
        return number > Long.MAX_VALUE / unit ? Long.MAX_VALUE : number * unit;
    }

    /** Formats a value in configuration syntax, using the largest unit that divides it. */
    static String format(Object value) {
        if (value instanceof List<?> values) {
            return String.join(",", values.stream().map(ValueKind::format).toList());
        }
        if (value instanceof Optional<?> optional) {
            return optional.isPresent() ? format(optional.get()) : AUTO;
        }
        if (value instanceof Duration duration) {
            return format(duration.toMillis(), MILLIS_BY_UNIT);
        }
        return value instanceof Long size ? format(size, BYTES_BY_UNIT) : value.toString();
    }

    private static String format(long amount, Map<String, Long> units) {
        return units.entrySet().stream()
                .filter(unit -> amount % unit.getValue() == 0)
                .max(Map.Entry.comparingByValue())
                .map(unit -> amount / unit.getValue() + unit.getKey())
                .orElseThrow();
    }

    static <T> Parsed<T> expected(String expectation, String text) {
        return Parsed.bad("expected %s, got %s", expectation, quoted(text));
    }

    /**
     * Quotes user input for a message. Truncates it and replaces control characters, so that it cannot forge a log
     * line.
     */
    static String quoted(String text) {
        String safe = ApiKeys.redact(text);
        String truncated = safe.length() > 64 ? safe.substring(0, 64) + "..." : safe;
        return String.format(Locale.ROOT, "\"%s\"", truncated.replaceAll("\\p{Cntrl}", "?"));
    }
}
