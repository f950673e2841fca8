package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.reader.dhcp.LeaseMapper.Use;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.server.radius.packet.AttributeText;
import io.nexus.statemachine.model.Ids;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Interprets the objects of Kea's configuration and control API: leases, host reservations, networks and responses. */
final class KeaInterpreter {
    private static final String ADDRESS = "ip-address";
    private static final String HARDWARE = "hw-address";
    private static final String CLIENT_ID = "client-id";
    private static final String DUID = "duid";
    private static final String CIRCUIT_ID = "circuit-id";
    private static final String FLEX_ID = "flex-id";
    private static final String LAST_CONTACT = "cltt";
    private static final String LIFETIME = "valid-lft";
    private static final String RESULT = "result";
    private static final String SUCCESS = "0";
    private static final String EMPTY = "3";

    private static final List<String> ADDRESSES = List.of(ADDRESS, "ip-addresses", "prefixes");
    private static final List<Use> USES = List.of(
            new Use("ip", ADDRESS),
            new Use("ip", "ip-addresses"),
            new Use("ip", "prefixes"),
            new Use(LeaseCells.HOLDER, HARDWARE),
            new Use(LeaseCells.HOLDER, CLIENT_ID),
            new Use(LeaseCells.HOLDER, DUID),
            new Use(LeaseCells.HOLDER, FLEX_ID),
            new Use("mac", HARDWARE),
            new Use("duid", DUID),
            new Use("iaid", "iaid"),
            new Use("prefix_length", "prefix-len"),
            new Use(LeaseCells.EXPIRY, LAST_CONTACT),
            new Use("circuit_id", CIRCUIT_ID),
            new Use("circuit_id", KeaRow.CIRCUIT_ID),
            new Use("context", KeaObject.CONTEXT),
            new Use("lifetime", LIFETIME),
            new Use("lease type", "type"),
            new Use("status", "state"));
    private static final Set<String> LEASE_MEMBERS =
            USES.stream().map(Use::column).collect(Collectors.toSet());
    private static final Set<String> HOST_MEMBERS =
            Set.of(ADDRESS, "ip-addresses", "prefixes", HARDWARE, CLIENT_ID, DUID, CIRCUIT_ID, FLEX_ID);
    /** The control API's names for the columns of the lease file, where they differ. */
    private static final Map<String, String> API_NAMES = Map.of(
            KeaHeader.ADDRESS, ADDRESS,
            KeaHeader.HWADDR, HARDWARE,
            KeaHeader.CLIENT_ID, CLIENT_ID,
            KeaHeader.LIFETIME, LIFETIME,
            KeaHeader.LEASE_TYPE, "type",
            KeaHeader.PREFIX_LENGTH, "prefix-len",
            KeaHeader.CONTEXT, KeaObject.CONTEXT);

    private final LeaseMapper mapper;
    private final RowSink sink;
    private final KeaNetworks networks;
    private boolean hasKnownContent;
    private boolean hasOpenPage;

    KeaInterpreter(String description, ReadOptions options, RowSink sink) {
        this.mapper = new LeaseMapper(description, Set.of(Trait.SEVERAL_PER_SUBSCRIBER), USES, options, sink);
        this.sink = sink;
        this.networks = new KeaNetworks(sink);
        mapper.reportLayout();
    }

    /** Receives an object after the objects inside it. */
    void accept(KeaObject object) {
        Set<String> imported = interpret(object);
        object.members().forEach((name, values) -> {
            if (!imported.contains(name)) {
                for (String value : values) {
                    sink.unused(object.position(), "parameter " + name, value);
                }
            }
        });
    }

    void finish() {
        if (!hasKnownContent) {
            throw new InvalidFileException(
                    "The JSON has no Dhcp4 or Dhcp6 configuration, leases or reservations of Kea.");
        }
        if (hasOpenPage) {
            sink.warning("The file ends with a page of Kea's list, and the addresses of further pages stay free."
                    + " Append every page up to the empty one.");
        }
        networks.finish();
        mapper.requireMappedColumns();
    }

    /** Returns the names of the members that were imported. */
    private Set<String> interpret(KeaObject object) {
        return switch (object.key()) {
            case "leases" -> readLease(object);
            case "reservations", "hosts" -> readReservation(object);
            case "hosts-database", "hosts-databases" -> {
                sink.warning("The reservations in Kea's hosts-database (" + object.position() + ") are not in this"
                        + " file. Import the output of reservation-get-all too.");
                yield Set.of();
            }
            case "", "arguments" -> readEnvelope(object);
            default -> networks.read(object);
        };
    }

    /** Reads a response, its arguments, or a lease or reservation that stands in their place. */
    private Set<String> readEnvelope(KeaObject object) {
        if (object.has(LIFETIME) || object.has(LAST_CONTACT)) {
            return readLease(object);
        }
        if (ADDRESSES.stream().anyMatch(object::has)) {
            return readReservation(object);
        }
        String result = object.has(RESULT) ? object.value(RESULT) : SUCCESS;
        if (!result.equals(SUCCESS) && !result.equals(EMPTY)) {
            throw new InvalidFileException(
                    object.position(),
                    "Kea's command failed: its result is not 0 (success) or 3 (empty). The member \"text\" has the reason.");
        }
        hasKnownContent |= result.equals(EMPTY)
                || Stream.of("Dhcp4", "Dhcp6", "leases", "hosts").anyMatch(object::has);
        hasOpenPage = !result.equals(EMPTY) && (hasOpenPage || KeaRow.number(object.value("count")) > 0);
        return Set.of();
    }

    private Set<String> readLease(KeaObject lease) {
        register(lease);
        if (lease.has(KeaObject.CONTEXT) && !lease.has(DUID)) {
            mapper.addColumns(lease.position(), List.of(KeaRow.CIRCUIT_ID, KeaRow.REMOTE_ID));
        }
        long start = KeaRow.number(KeaRow.withoutPoint(lease.value(LAST_CONTACT)));
        long lifetime = KeaRow.number(KeaRow.withoutPoint(lease.value(LIFETIME)));
        String end = start < 0 ? lease.value(KeaHeader.EXPIRE) : Long.toString(start + lifetime);
        new KeaRow(
                        lease.position(),
                        lease.has(DUID),
                        column -> column.equals(KeaHeader.EXPIRE)
                                ? end
                                : lease.value(API_NAMES.getOrDefault(column, column)))
                .report(mapper, sink);
        return LEASE_MEMBERS;
    }

    private Set<String> readReservation(KeaObject host) {
        register(host);
        List<String> addresses = new ArrayList<>();
        ADDRESSES.forEach(name -> host.values(name).forEach(address -> addresses.add(address.strip())));
        addresses.removeIf(address -> address.isEmpty() || address.equals("0.0.0.0"));
        if (addresses.isEmpty()) {
            sink.skipped(host.position(), "reservation without an address");
        }
        for (String address : addresses) {
            LeaseCells lease = new LeaseCells(address).permanent().circuit(identifier(host, CIRCUIT_ID));
            if (host.has(DUID) && address.contains(":")) {
                lease.client(identifier(host, HARDWARE), identifier(host, DUID), "");
            } else {
                lease.client(identifier(host, HARDWARE), identifier(host, host.has(DUID) ? DUID : CLIENT_ID));
            }
            if (!lease.hasHolder()) {
                String id = identifier(host, host.has(FLEX_ID) ? FLEX_ID : CIRCUIT_ID);
                lease.name(AttributeText.abbreviate(id, Ids.SUBSCRIBER_MAX));
            }
            mapper.emit(host.position(), lease, name -> identifier(host, name));
        }
        return HOST_MEMBERS;
    }

    private void register(KeaObject row) {
        hasKnownContent = true;
        mapper.addColumns(row.position(), row.members().keySet());
    }

    /** Spells an identifier, which Kea accepts in hex or as {@code 'text'}. Returns other members unchanged. */
    private static String identifier(KeaObject host, String name) {
        String value = host.value(name);
        boolean isOpaque = name.equals(CIRCUIT_ID) || name.equals(FLEX_ID);
        if (value.isEmpty() || !(isOpaque || name.equals(HARDWARE) || name.equals(CLIENT_ID) || name.equals(DUID))) {
            return value;
        }
        byte[] octets = value.length() > 1 && value.startsWith("'") && value.endsWith("'")
                ? value.substring(1, value.length() - 1).getBytes(StandardCharsets.UTF_8)
                : Identifiers.octets(value.replace(' ', ':'));
        if (octets == null) {
            return value;
        }
        return isOpaque ? Identifiers.agentId(octets) : Identifiers.withColons(octets);
    }
}
