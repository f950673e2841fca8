package io.nexus.cli.transfer.reader;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.table.ColumnBinding;
import io.nexus.cli.transfer.table.ColumnNames;
import io.nexus.cli.transfer.table.NexusFields;
import io.nexus.cli.transfer.table.TableColumn;
import io.nexus.cli.transfer.table.TableDialect;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The columns of Nexus' own exports, with the names that spreadsheets and other tools commonly give them. */
final class GenericDialect implements TableDialect {
    private static final String STATUS = "status";
    private static final List<String> HOLDER_FIELDS = List.of("subscriber_id", "mac", "duid");
    private static final Pattern IPV6_LENGTH = Pattern.compile("/?(?:[1-9][0-9]?|1[01][0-9]|12[0-8])");
    private static final Map<String, String> TYPES = Map.of(
            "permanent",
            "permanent",
            "static",
            "permanent",
            "fixed",
            "permanent",
            "reserved",
            "permanent",
            "session",
            "session",
            "dynamic",
            "session",
            "sticky",
            "sticky");

    private static final TableColumn SUBSCRIBER = TableColumn.of(
                    "subscriber_id", "subscriber_id", "subscriber", "username")
            .orElse("user", "login")
            .orElse("user_id")
            .orElse("customer_id")
            .orElse("customer")
            .orElse("owner");

    private static final List<TableColumn> ALLOCATION = List.of(
            SUBSCRIBER.required(),
            TableColumn.of("ip", "ip", "ip_address", "framedipaddress")
                    .orElse("ip_addr", "ipv4", "ipv4_address", "ip4", "framed_ip")
                    .orElse("ipv6", "ipv6_address", "ip6", "framed_ipv6_address")
                    .orElse("ipv6_prefix", "framed_ipv6_prefix", "delegated_prefix", "delegated_ipv6_prefix", "ipv6_pd")
                    .orElse("address")
                    .orElse("prefix")
                    .required(),
            TableColumn.of("pool_id", "pool_id").orElse("pool", "pool_name"),
            TableColumn.of("space", "space"),
            TableColumn.of("prefix_length", "prefix_length").orElse("prefix"),
            TableColumn.of("alloc_type", "alloc_type").orElse("type"),
            TableColumn.of("expires_at", "expires_at", "expiry_time", "expire")
                    .orElse("lease_end", "lease_ends", "lease_expires", "lease_expiry", "lease_expiration")
                    .orElse(
                            "expires",
                            "expires_on",
                            "expiry",
                            "expiry_date",
                            "expiration",
                            "expiration_date",
                            "expiration_time",
                            "valid_until"),
            TableColumn.of("ttl_seconds", "ttl_seconds").orElse("ttl"),
            TableColumn.of("mac", "mac", "hwaddr").orElse("mac_address", "mac_addr", "hardware_address", "hw_address"),
            TableColumn.of("duid", "duid"),
            TableColumn.of("iaid", "iaid"),
            TableColumn.of("gateway_id", "gateway_id", "nasipaddress").orElse("bng", "bng_id"),
            TableColumn.of("circuit_id", "circuit_id").orElse("circuit", "agent_circuit_id"),
            TableColumn.of(STATUS, STATUS).orElse("state", "lease_state", "lease_status", "binding_state"));

    private static final List<TableColumn> RESERVATION = Stream.concat(
                    ALLOCATION.stream(), Stream.of(TableColumn.of("static_origin", "static_origin")))
            .filter(column -> column.field().equals(STATUS)
                    || NexusFields.of(RowKind.RESERVATION).contains(column.field()))
            .map(column -> column.field().equals(SUBSCRIBER.field()) ? SUBSCRIBER : column)
            .toList();

    private static final List<TableColumn> POOL = NexusFields.of(RowKind.POOL).stream()
            .map(GenericDialect::poolColumn)
            .toList();

    /** Returns whether a header has a column that shows it to list leases, even beside an IPAM system's columns. */
    static boolean hasLeaseColumns(Set<String> keys) {
        Stream<Set<String>> terms = ALLOCATION.stream()
                .filter(column -> Set.of("pool_id", "expires_at").contains(column.field()))
                .flatMap(column -> column.choices().stream());
        return Stream.concat(terms, Stream.of(SUBSCRIBER.choices().get(0), Set.of("ttlseconds")))
                .anyMatch(names -> !Collections.disjoint(names, keys));
    }

    @Override
    public List<TableColumn> columns(RowKind kind) {
        return switch (kind) {
            case POOL -> POOL;
            case ALLOCATION -> ALLOCATION;
            case RESERVATION -> RESERVATION;
        };
    }

    /** A table describes pools if it has networks or ranges, unless these only accompany subscribers or addresses. */
    @Override
    public RowKind kind(List<String> header, ReadOptions options) {
        RowKind other = TableDialect.super.kind(header, options);
        ColumnBinding pools = new ColumnBinding(header, RowKind.POOL, this, options);
        if (pools.indexOf("cidr") < 0 && pools.indexOf("range") < 0) {
            return other;
        }
        Set<String> keys = ColumnNames.keys(header);
        boolean hasSubscriber = options.columns().containsKey(SUBSCRIBER.field())
                || SUBSCRIBER.choices().get(0).stream().anyMatch(keys::contains);
        boolean isComplete =
                new ColumnBinding(header, other, this, options).missingFields().isEmpty();
        return hasSubscriber || isComplete ? other : RowKind.POOL;
    }

    @Override
    public boolean sharesMappedColumns() {
        return false;
    }

    @Override
    public boolean guessesColumns() {
        return true;
    }

    @Override
    public void accept(SourceRow row, RowSink sink) {
        Map<String, String> cells = row.cells();
        String status = Objects.requireNonNullElse(cells.remove(STATUS), "");
        interpretGuesses(row);
        boolean hasHolder = HOLDER_FIELDS.stream()
                .anyMatch(field -> !cells.getOrDefault(field, "").isEmpty());
        Vacancy vacancy =
                hasHolder && Statuses.isExpired(status) ? vacancyOfExpired(row, sink) : Statuses.vacancy(status);
        // Only a table of a pool's addresses has rows for spare ones.
        boolean isSpare = Statuses.isSpare(status) || (!hasHolder && status.isEmpty());
        if (row.kind() != RowKind.POOL && (hasHolder || isSpare || vacancy != null)) {
            sink.member(row, isSpare);
        }
        if (vacancy != null) {
            sink.vacant(row.position(), cells.getOrDefault("ip", ""), vacancy);
        } else {
            sink.row(row);
        }
    }

    /** Returns null for a static address. It has no lease that could expire, so the status is that of the account. */
    private static @Nullable Vacancy vacancyOfExpired(SourceRow row, RowSink sink) {
        String type = type(row.cells());
        if (row.kind() == RowKind.RESERVATION || type.equals("permanent")) {
            sink.note("Static addresses with the status expired stay with their subscribers.");
            return null;
        }
        if (type.isEmpty()) {
            sink.warning("Rows with the status expired count as free. If they are static addresses of expired"
                    + " accounts, add a column type with the value static, or import them with --reservations.");
        }
        return Vacancy.FREE;
    }

    private static String type(Map<String, String> cells) {
        return TYPES.getOrDefault(
                ColumnNames.key(cells.getOrDefault("alloc_type", "")).replace("alloctype", ""), "");
    }

    /** Translates the values of guessed columns, and removes those that cannot mean the field. */
    private static void interpretGuesses(SourceRow row) {
        Map<String, String> cells = row.cells();
        Set<String> guessed = row.guessedFields();
        if (row.kind() == RowKind.POOL) {
            return;
        }
        if (guessed.contains("prefix_length")
                && !(cells.getOrDefault("ip", "").contains(":")
                        && IPV6_LENGTH
                                .matcher(cells.getOrDefault("prefix_length", ""))
                                .matches())) {
            cells.remove("prefix_length");
        }
        if (guessed.contains("alloc_type")) {
            String type = type(cells);
            cells.put("alloc_type", type);
            if (type.equals("permanent")) {
                cells.remove("expires_at");
                cells.remove("ttl_seconds");
            }
        }
        if (row.kind() == RowKind.RESERVATION
                && !cells.getOrDefault(SUBSCRIBER.field(), "").isEmpty()) {
            // A reservation has one claimant, and a guessed column yields to the others.
            if (guessed.contains("mac")) {
                cells.remove("mac");
            }
            if (guessed.contains(SUBSCRIBER.field())
                    && !(cells.getOrDefault("mac", "").isEmpty()
                            && cells.getOrDefault("duid", "").isEmpty())) {
                cells.remove(SUBSCRIBER.field());
            }
        }
    }

    /** The HTTP API has shorter names for two fields. */
    private static TableColumn poolColumn(String field) {
        TableColumn column = TableColumn.of(field, field);
        return switch (field) {
            case "id" -> column.orElse("pool_id", "pool", "pool_name").required();
            case "prefix_length" -> column.orElse("prefix");
            case "default_ttl_seconds" -> column.orElse("ttl", "ttl_seconds");
            default -> column;
        };
    }
}
