package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.Vacancy;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Interprets one Kea lease. The control API and dumps of older versions have names where the memfile has numbers.
 *
 * @param cells returns the value of a column of the lease file, or empty
 */
record KeaRow(RowPosition position, boolean isIpv6, UnaryOperator<String> cells) {
    /** The relay agent's ids in {@code user_context}, which {@code --map} can name like columns. */
    static final String CIRCUIT_ID = "agent.circuit-id";

    static final String REMOTE_ID = "agent.remote-id";

    private static final long INFINITE_LIFETIME = 0xffff_ffffL;
    private static final int DIGITS_MAX = 12;
    private static final int CIRCUIT_SUB_OPTION = 1;
    private static final int REMOTE_SUB_OPTION = 2;
    /** Option 82 is either the value of {@code relay-agent-info} or its member {@code sub-options}. */
    private static final Pattern AGENT_OPTION =
            Pattern.compile("\"(?:relay-agent-info|sub-options)\"\\s*:\\s*\"(0x\\p{XDigit}*+)\"");

    /** Makes exactly one call to the sink, either directly or through the mapper. */
    void report(LeaseMapper mapper, RowSink sink) {
        String address = value(KeaHeader.ADDRESS);
        String type = numeral(KeaHeader.LEASE_TYPE);
        switch (type.toUpperCase(Locale.ROOT)) {
            case "", "0", "1", "IA_NA", "IA_TA" -> {}
            case "2", "IA_PD" -> address += "/" + numeral(KeaHeader.PREFIX_LENGTH);
            default -> {
                sink.invalid(position, KeaHeader.LEASE_TYPE, "The lease type is not 0, 1 or 2.");
                return;
            }
        }
        long lifetime = number(numeral(KeaHeader.LIFETIME));
        if (lifetime < 0) {
            sink.invalid(position, KeaHeader.LIFETIME, "The lifetime is not a whole number of seconds.");
        } else if (lifetime == 0) {
            sink.vacant(position, address, Vacancy.FREE);
        } else {
            switch (numeral(KeaHeader.STATE).toLowerCase(Locale.ROOT)) {
                case "", "0", "default", "4", "registered" -> reportHeld(address, lifetime, mapper, sink);
                case "1", "declined" -> sink.vacant(position, address, Vacancy.WITHHELD);
                case "2", "expired-reclaimed", "3", "released" -> sink.vacant(position, address, Vacancy.FREE);
                default -> sink.invalid(position, KeaHeader.STATE, "The state is not one of 0 to 4.");
            }
        }
    }

    private void reportHeld(String address, long lifetime, LeaseMapper mapper, RowSink sink) {
        LeaseCells lease = new LeaseCells(address);
        String expire = numeral(KeaHeader.EXPIRE);
        long seconds = number(expire);
        if (lifetime == INFINITE_LIFETIME) {
            lease.permanent();
        } else if (expire.isEmpty()) {
            sink.invalid(position, KeaHeader.EXPIRE, "The end of the lease is missing.");
            return;
        } else {
            lease.expiresAt(
                            seconds < 0
                                    ? expire
                                    : Instant.ofEpochSecond(seconds).toString())
                    .grantedAt(lifetime > 0 ? Math.max(0, seconds - lifetime) : 0);
        }
        if (isIpv6) {
            lease.client(value(KeaHeader.HWADDR), value(KeaHeader.DUID), iaid());
        } else {
            lease.client(value(KeaHeader.HWADDR), value(KeaHeader.CLIENT_ID)).circuit(agentId(CIRCUIT_SUB_OPTION));
        }
        String context = value(KeaHeader.CONTEXT);
        if (context.contains("\"nexus\"")) {
            List<String> clientIds = Stream.of(KeaHeader.HWADDR, KeaHeader.CLIENT_ID, KeaHeader.DUID)
                    .map(this::mappedValue)
                    .toList();
            try {
                KeaExportContext.restore(context, clientIds, lease);
            } catch (IllegalArgumentException e) {
                sink.invalid(position, KeaHeader.CONTEXT, "A value under \"nexus\" has a malformed percent escape.");
                return;
            }
        }
        mapper.emit(position, lease, this::mappedValue);
    }

    private String value(String column) {
        return cells.apply(column);
    }

    private String numeral(String column) {
        return withoutPoint(value(column));
    }

    /** Removes the {@code .0} that a data frame library may have appended to a number. */
    static String withoutPoint(String text) {
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    private String mappedValue(String column) {
        return switch (column) {
            case CIRCUIT_ID -> agentId(CIRCUIT_SUB_OPTION);
            case REMOTE_ID -> agentId(REMOTE_SUB_OPTION);
            case KeaHeader.HWADDR, KeaHeader.CLIENT_ID, KeaHeader.DUID ->
                Identifiers.isAbsent(value(column)) ? "" : Identifiers.withColons(value(column));
            default -> value(column);
        };
    }

    /** Returns the IAID as an unsigned number. A dump from PostgreSQL has it signed. */
    private String iaid() {
        String text = numeral(KeaHeader.IAID);
        long negated = text.startsWith("-") ? number(text.substring(1)) : -1;
        return negated > 0 && negated <= 1L << 31 ? Long.toString((1L << 32) - negated) : text;
    }

    /** Returns a sub-option of the relay agent information (RFC 3046), or empty. */
    private String agentId(int code) {
        String context = value(KeaHeader.CONTEXT);
        if (!context.contains("relay-agent-info")) {
            return "";
        }
        Matcher matcher = AGENT_OPTION.matcher(context);
        byte[] option = matcher.find() ? Identifiers.octets(matcher.group(1)) : null;
        for (int at = 0; option != null && at + 2 <= option.length; ) {
            int end = at + 2 + Byte.toUnsignedInt(option[at + 1]);
            if (option[at] == code && end <= option.length) {
                return Identifiers.agentId(Arrays.copyOfRange(option, at + 2, end));
            }
            at = end;
        }
        return "";
    }

    /** Returns -1 unless the text consists of one to twelve digits. */
    static long number(String text) {
        if (text.isEmpty() || text.length() > DIGITS_MAX) {
            return -1;
        }
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return -1;
            }
        }
        return Long.parseLong(text);
    }
}
