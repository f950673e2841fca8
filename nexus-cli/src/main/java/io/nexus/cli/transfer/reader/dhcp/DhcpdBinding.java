package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.Vacancy;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Interprets the statements of a {@code lease}, {@code iaaddr}, {@code iaprefix} or {@code host} block. */
final class DhcpdBinding {
    static final String ADDRESS = "address";
    static final String STATE = "binding state";
    static final String ENDS = "ends";
    static final String RESERVED = "reserved";
    static final String ABANDONED = "abandoned";
    static final String HARDWARE = "hardware";
    static final String UID = "uid";
    static final String DUID = "duid";
    static final String IAID = "iaid";
    static final String CIRCUIT_ID = "agent.circuit-id";

    private static final String NEVER = "never";
    private static final Pattern EPOCH = Pattern.compile("epoch ([0-9]{1,12})");
    /** OpenBSD's dhcpd appends the zone. */
    private static final Pattern DATE = Pattern.compile(
            "[0-6] ([0-9]{4})/([0-9]{1,2})/([0-9]{1,2}) ([0-9]{1,2}):([0-9]{1,2}):([0-9]{1,2})(?: UTC)?");

    private final RowPosition position;
    /** The value of each statement as written, by the name that {@code --map} and the report use. */
    private final Map<String, String> values = new LinkedHashMap<>();

    DhcpdBinding(DhcpdStatement block) {
        position = block.position();
        values.put(ADDRESS, "");
        for (DhcpdStatement statement : block.children()) {
            if (statement.block() == null) {
                add(statement);
            }
        }
    }

    private void add(DhcpdStatement statement) {
        String keyword = statement.keyword(0);
        switch (keyword) {
            case "binding" -> values.put(STATE, statement.keyword(2));
            case "next", "rewind" -> values.put(keyword + " " + STATE, statement.word(3));
            case HARDWARE -> values.put(HARDWARE, statement.word(2));
            case "set" ->
                values.put("set " + statement.word(1), statement.word(3)); // It may be named like a statement.
            case "option" ->
                values.put(
                        statement.keyword(1).equals("dhcp-client-identifier") ? UID : statement.keyword(1),
                        statement.word(2));
            case "host-identifier" -> {
                int at =
                        statement.keyword(1).equals("v6relopt") ? 3 : 2; // The number of the relay precedes the option.
                String option = switch (statement.keyword(at)) {
                    case "dhcp6.client-id" -> DUID;
                    case "dhcp-client-identifier" -> UID;
                    default -> statement.keyword(at);
                };
                values.put(option, statement.word(at + 1));
            }
            case "" -> {}
            default -> values.put(keyword, String.join(" ", statement.operands()));
        }
    }

    DhcpdBinding with(String name, String value) {
        values.put(name, value);
        return this;
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    /** Reports a dynamic lease with exactly one call to the sink, either directly or through the mapper. */
    void reportLease(String address, LeaseMapper mapper, RowSink sink) {
        register(address, mapper);
        String state = values.getOrDefault(STATE, stateOfOldFile());
        switch (state) {
            case "active", "bootp", RESERVED -> {
                String ends = has(RESERVED) || state.equals(RESERVED) ? NEVER : values.getOrDefault(ENDS, NEVER);
                Instant end = instant(ends);
                if (ends.equals(NEVER)) {
                    mapper.emit(position, lease(address).permanent(), this::text);
                } else if (end != null) {
                    mapper.emit(position, lease(address).expiresAt(end.toString()), this::text);
                } else {
                    sink.invalid(
                            position, ENDS, "The time is not like 2 2034/01/03 10:00:00, epoch 2019895200 or never.");
                }
            }
            case "free", "backup", "expired", "released", "reset" -> {
                if (!has(RESERVED)) {
                    sink.vacant(position, address, Vacancy.FREE);
                } else if (lease(address).hasHolder()) { // dhcpd offers the address to this client alone.
                    mapper.emit(position, lease(address).permanent(), this::text);
                } else {
                    sink.vacant(position, address, Vacancy.WITHHELD);
                }
            }
            case ABANDONED -> sink.vacant(position, address, Vacancy.WITHHELD);
            default -> sink.invalid(position, STATE, "The binding state is unknown.");
        }
    }

    /** Reports a fixed address of a host, whose name is the holder if the host has no identifier. */
    void reportFixed(String address, String host, LeaseMapper mapper) {
        with("host", host).register(address, mapper);
        LeaseCells lease = lease(address).permanent();
        mapper.emit(position, lease.hasHolder() ? lease : lease.name(text("host")), this::text);
    }

    private void register(String address, LeaseMapper mapper) {
        values.put(ADDRESS, address);
        mapper.addColumns(position, values.keySet());
    }

    /** Derives the state for dhcpd 2 and its descendants, which write none. */
    private String stateOfOldFile() {
        if (has(ABANDONED)) {
            return ABANDONED;
        }
        return has(ENDS) || has(HARDWARE) || has(UID) ? "active" : "free";
    }

    private LeaseCells lease(String address) {
        Instant granted = instant(values.getOrDefault("cltt", values.getOrDefault("starts", "")));
        LeaseCells lease = new LeaseCells(address)
                .circuit(text(CIRCUIT_ID))
                .grantedAt(granted == null ? 0 : granted.getEpochSecond());
        String hardware = values.getOrDefault(HARDWARE, "");
        return has(DUID) && address.indexOf(':') >= 0
                ? lease.client(hardware, text(DUID), text(IAID))
                : lease.client(hardware, text(UID));
    }

    /** Returns a value without quotes and escapes, or empty. */
    private String text(String name) {
        String word = values.getOrDefault(name, "");
        boolean isIdentifier = name.equals(UID) || name.equals(DUID) || name.equals(HARDWARE);
        boolean isOpaque = name.startsWith("agent.") || word.startsWith("\"");
        byte[] octets = !word.isEmpty() && (isIdentifier || isOpaque) ? DhcpdStatement.octets(word) : null;
        if (octets == null) {
            return word;
        }
        return isIdentifier ? Identifiers.withColons(octets) : Identifiers.agentId(octets);
    }

    private static @Nullable Instant instant(String text) {
        Matcher date = DATE.matcher(text);
        if (!date.matches()) {
            Matcher epoch = EPOCH.matcher(text);
            return epoch.matches() ? Instant.ofEpochSecond(Long.parseLong(epoch.group(1))) : null;
        }
        int[] fields = new int[date.groupCount()];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = Integer.parseInt(text, date.start(i + 1), date.end(i + 1), 10);
        }
        try {
            return LocalDateTime.of(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5])
                    .toInstant(ZoneOffset.UTC);
        } catch (DateTimeException e) {
            return null;
        }
    }
}
