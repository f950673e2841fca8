package io.nexus.cli.transfer.validation;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Block;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ReservationPlan;
import io.nexus.cli.transfer.reader.ImportFormat;
import io.nexus.cli.transfer.reader.dhcp.KeaReader;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cluster.common.TimeText;
import io.nexus.statemachine.model.Prefix;
import java.io.IOException;
import java.io.Writer;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The validated content of an import file. The whole file is validated and held in memory before anything is applied. */
public final class ImportFile {
    /** The reason for which {@code --skip-free} skips a row. */
    public static final String NO_SUBSCRIBER = "without a subscriber";

    private final Settings settings;
    private final ImportPoolIndex directory;
    private final ValidRows valid;
    private final List<PoolSpec> proposed = new ArrayList<>();
    private final SourceSummary summary = new SourceSummary();
    private boolean hasProposal;

    /**
     * The options for reading a file.
     *
     * @param columns the file's column name for each Nexus field
     * @param poolId the pool or pool group for rows that name none, or empty to find it by address
     * @param skipsFree whether rows without a subscriber are skipped instead of rejected
     * @param isReservations whether rows are reservations instead of allocations
     * @param zone the zone for times without an offset, or null to reject them
     * @param dateOrder the order of day and month, or null to reject dates that allow both
     * @param space the address space in which to find pools by address, or empty for all
     * @param ignoredColumns the columns that no field may use
     * @param createsPools whether the import creates the missing pools
     */
    public record Settings(
            Map<String, String> columns,
            String poolId,
            boolean skipsFree,
            boolean isReservations,
            @Nullable ZoneId zone,
            TimeText.@Nullable DateOrder dateOrder,
            String space,
            List<String> ignoredColumns,
            boolean createsPools) {}

    /**
     * A validation error in one row.
     *
     * @param column the file's name for the faulty column, or empty
     * @param field the Nexus field that the column holds
     */
    public record Problem(RowPosition position, String column, String field, String message) {
        private static final int COLUMN_CHARS_MAX = 64;
        private static final int MESSAGE_CHARS_MAX = 1_000;

        public Problem {
            column = SourceSummary.truncated(column, COLUMN_CHARS_MAX);
            field = SourceSummary.truncated(field, COLUMN_CHARS_MAX);
            message = SourceSummary.truncated(message, MESSAGE_CHARS_MAX);
        }

        public long line() {
            return position.line();
        }

        @Override
        public String toString() {
            return position + (column.isEmpty() ? "" : ", " + column) + (field.equals(column) ? "" : " (" + field + ")")
                    + ": " + message;
        }
    }

    /**
     * Prepares to read one file.
     *
     * @param existingPools the cluster's pools by id
     * @param groups the pool ids of each of the cluster's pool groups
     */
    public ImportFile(Settings settings, Map<String, PoolSpec> existingPools, Map<String, List<String>> groups) {
        this.settings = settings;
        this.directory = new ImportPoolIndex(existingPools.values(), groups);
        this.valid = new ValidRows(directory);
    }

    /**
     * Reads the file. Call this only once.
     *
     * @param format the file's format, or null to detect it
     */
    public void read(SourceFile file, @Nullable ImportFormat format) throws IOException {
        boolean isEmpty = file.head().isBlank() && file.head().length() < SourceFile.HEAD_CHARS;
        if (isEmpty && !new KeaReader().recognizesRotatedFiles(file)) {
            return;
        }
        ImportFormat actual = format != null ? format : isEmpty ? ImportFormat.KEA : ImportFormat.detect(file.head());
        boolean isGeneric = actual == ImportFormat.CSV || actual == ImportFormat.JSON;
        boolean isTable = isGeneric || actual == ImportFormat.NETBOX || actual == ImportFormat.PHPIPAM;
        if (!isTable && !settings.ignoredColumns.isEmpty()) {
            throw new InvalidFileException(
                    "--ignore applies to the formats CSV, JSON, NETBOX and PHPIPAM, but the file's format is " + actual
                            + ".");
        }
        RowValidator validator = validator(isGeneric);
        file.scan(valid.mentions()::listener);
        actual.newReader()
                .read(
                        file,
                        new ReadOptions(
                                settings.columns, settings.isReservations, settings.ignoredColumns, settings.dateOrder),
                        validator);
        file.text().transferTo(Writer.nullWriter()); // The scan must also see what the reader has left.
        validator.finish();
    }

    RowValidator validator(boolean isGeneric) {
        return new RowValidator(
                settings, isGeneric, Instant.now().getEpochSecond(), directory, valid, summary, this::mayRevise);
    }

    /** Returns the pools that the file defines, by id. */
    public Map<String, PoolSpec> pools() {
        return valid.pools();
    }

    /** Lets rows go to pools that the import is going to create for them. Call this before {@link #read}. */
    public void addProposedPools(List<PoolSpec> pools) {
        hasProposal = true;
        proposed.addAll(pools);
        pools.forEach(pool -> directory.add(KnownPool.of(pool)));
    }

    public boolean createsPools() {
        return settings.createsPools;
    }

    /** Returns whether the import may still change a pool for this file. The rows of such a pool count as uncovered. */
    public boolean mayRevise(KnownPool pool) {
        return settings.createsPools
                && !hasProposal
                && !hasChosenPool()
                && pool.mark() != null
                && !pools().containsKey(pool.id());
    }

    /** Returns, by pool name, the name that the other system overflows to. */
    public Map<String, String> nextPools() {
        return valid.nextPools();
    }

    public List<PoolSpec> proposedPools() {
        return proposed;
    }

    /** Returns the subnets, dynamic ranges and default gateways that the file states. */
    public Set<StatedNetwork> networks() {
        return valid.networks();
    }

    /** Returns the addresses that the file marks as declined, abandoned or disabled. */
    public List<Prefix> withheld() {
        return valid.withheld();
    }

    /** Returns whether {@code --pool} chooses the pool of the rows. */
    public boolean hasChosenPool() {
        return !settings.poolId.isEmpty();
    }

    /** Returns, by pool id, the file's default gateways that Nexus may allocate, best first. */
    public Map<String, List<Prefix>> allocatableGateways() {
        Map<String, List<Prefix>> byPool = new TreeMap<>();
        for (StatedNetwork network : StatedNetwork.gateways(networks())) {
            Prefix gateway = network.addresses().first();
            allocating(gateway, network.space())
                    .forEach(pool -> byPool.computeIfAbsent(pool.id(), unused -> new ArrayList<>())
                            .add(gateway));
        }
        return byPool;
    }

    /** Returns the pools that may allocate an address of the file. */
    private List<KnownPool> allocating(Prefix address, String space) {
        KnownPool named = directory.namedContaining(settings.poolId, address);
        return (named != null ? List.of(named) : directory.containing(address, space))
                .stream()
                        .filter(pool -> !pool.withholds(pool.unitContaining(address)))
                        .toList();
    }

    /** Returns the pools of the cluster and of the file, and the proposed ones. */
    public ImportPoolIndex directory() {
        return directory;
    }

    /** Returns the allocations that have not expired. */
    public List<ImportRow> rows() {
        return valid.allocations();
    }

    /** Returns the bindings of blocks, with each prefix in the cluster's notation. */
    public List<Block> blocks() {
        return valid.blocks();
    }

    public ReservationPlan reservations() {
        return new ReservationPlan(valid.reservations());
    }

    /** Returns at most a thousand validation errors, by line. */
    public List<Problem> problems() {
        return valid.problems().byPosition();
    }

    public long problemCount() {
        return valid.problems().count();
    }

    /** Returns the addresses that are in use and have no pool. */
    public List<UncoveredAddress> uncovered() {
        return valid.uncovered();
    }

    public RowCounts counts() {
        return valid.counts();
    }

    public SourceSummary summary() {
        return summary;
    }

    /** Returns, by pool id, the addresses that the other system gives to nobody and that Nexus may allocate. */
    public Map<String, NavigableSet<Prefix>> allocatableWithheld() {
        Map<String, NavigableSet<Prefix>> byPool = new TreeMap<>();
        for (Prefix address : valid.withheld()) {
            for (KnownPool pool : allocating(address, settings.space)) {
                byPool.computeIfAbsent(pool.id(), unused -> new TreeSet<>()).add(pool.unitContaining(address));
            }
        }
        for (ImportRow row : byPool.isEmpty() ? List.<ImportRow>of() : rows()) {
            byPool.computeIfPresent(
                    row.poolId(), (id, units) -> units.remove(row.prefix()) && units.isEmpty() ? null : units);
        }
        return byPool;
    }

    /** Returns the reader's warnings, and those about addresses that were not imported and about the ends of leases. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(summary.warnings());
        warnings.addAll(UnimportedAddresses.warnings(valid.mentions(), directory, settings.space, valid));
        if (valid.reservations().stream()
                .map(row -> row.unit().poolId())
                .distinct()
                .anyMatch(directory::isOverflowPool)) {
            warnings.add(
                    "A login through a pool group finds a reservation only if it requests the address, or if the group's earlier pools are full. Without --reservations, a fixed address becomes a permanent allocation, which every login finds.");
        }
        if (valid.aboveLimit() > 0) {
            warnings.add(
                    "Leases of more than ten years, the maximum lease time, are imported as permanent allocations: "
                            + Plurals.count(valid.aboveLimit(), "row") + ".");
        }
        boolean hasEndColumn = summary.hasColumnFor(LeaseEnd.EXPIRY) || summary.hasColumnFor(LeaseEnd.TTL);
        long withoutEnd = countLeasesWithoutEnd();
        if (withoutEnd > 0) {
            warnings.add("The pool's default lease time applies to " + Plurals.count(withoutEnd, "row")
                    + " without an end. If these are fixed addresses, import them with --reservations."
                    + (hasEndColumn || summary.ignoredColumns().isEmpty()
                            ? ""
                            : " If an ignored column has the end, name it with --map expires_at=COLUMN."));
        }
        return warnings;
    }

    private long countLeasesWithoutEnd() {
        Set<String> leasing = directory.all().stream()
                .filter(pool -> pool.spec().getDefaultTtlSeconds() > 0)
                .map(KnownPool::id)
                .collect(Collectors.toSet());
        return rows().stream()
                .filter(row -> row.type() != AllocType.ALLOC_TYPE_PERMANENT && Objects.equals(row.ttl(0), 0L))
                .filter(row -> !row.isSession() && leasing.contains(row.poolId()))
                .count();
    }
}
