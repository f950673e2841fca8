package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.validation.RowParser.SUBSCRIBER;
import static io.nexus.cli.transfer.validation.RowParser.cell;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Block;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.PoolPlan;
import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.validation.ImportFile.Problem;
import io.nexus.cli.transfer.validation.RowCounts.Omission;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Prefix;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Validates each row as a reader delivers it, and passes the rows that count to a {@link ValidRows}. It retains no
 * cells. The rows of a journal wait until {@link #finish}, because a later row may replace them.
 */
final class RowValidator implements RowSink {
    private static final int LISTED_BLOCKS_MAX = 20;
    private static final RowOutcome ENDED = new RowOutcome.Omitted(Omission.ENDED);
    private static final RowOutcome FREE = new RowOutcome.Omitted(Omission.FREE);
    private static final RowOutcome WITHHELD = new RowOutcome.Omitted(Omission.WITHHELD);

    private final ImportFile.Settings settings;
    private final boolean isGeneric;
    private final long nowSeconds;
    private final RowPoolChooser resolver;
    private final ValidRows valid;
    private final SourceSummary summary;
    private final Predicate<KnownPool> mayRevise;
    private final AddressMentions mentions;
    private final ForeignNames foreignNames = new ForeignNames();
    private final PoolMembers members = new PoolMembers();
    private Map<Prefix, RowOutcome> journal = new LinkedHashMap<>();
    private SourceLayout layout = new SourceLayout("", Map.of(), List.of(), Set.of());
    private int pendingProblems;

    /**
     * Creates a validator for one file.
     *
     * @param isGeneric whether the file is plain CSV or JSON, whose reader decides which rows are reservations
     */
    RowValidator(
            ImportFile.Settings settings,
            boolean isGeneric,
            long nowSeconds,
            ImportPoolIndex pools,
            ValidRows valid,
            SourceSummary summary,
            Predicate<KnownPool> mayRevise) {
        this.mayRevise = mayRevise;
        this.settings = settings;
        this.isGeneric = isGeneric;
        this.nowSeconds = nowSeconds;
        this.resolver = new RowPoolChooser(pools, settings);
        this.valid = valid;
        this.summary = summary;
        this.mentions = valid.mentions();
    }

    @Override
    public void layout(SourceLayout next) {
        layout = next;
        resolver.setLayout(next);
        summary.add(next);
        if (has(Trait.SEVERAL_PER_SUBSCRIBER)) {
            valid.allowSeveralPerSubscriber();
        }
    }

    @Override
    public void row(SourceRow row) {
        mentions.row(row.position(), row.cells().values());
        valid.counts().countRead();
        if (!settings.poolId().isEmpty() && has(Trait.INFERRED_POOL_NAMES)) {
            row.cells().remove("pool_id");
        }
        String space = cell(row, "space");
        String collision = space.isEmpty() ? null : foreignNames.spaceCollision(space);
        if (collision != null) {
            summary.note(collision); // Unlike a warning, a note also explains a refusal for duplicates.
        }
        try {
            if (row.kind() == RowKind.POOL) {
                valid.addPool(PoolParser.parse(row.cells()));
            } else if (settings.skipsFree() && hasNoHolder(row)) {
                skipFree(row);
            } else {
                StatedAddress address = StatedAddress.parse(cell(row, "ip"), cell(row, "prefix_length"));
                boolean isLease = row.kind() == RowKind.ALLOCATION || settings.isReservations();
                if (has(Trait.OPTIONAL_POOL) && !settings.createsPools() && !resolver.hasPoolFor(address.first())) {
                    valid.counts().countSkipped("fixed address outside every pool");
                    summary.warn(
                            "Fixed addresses outside every pool were not imported. Add --create-pools to import them.");
                } else {
                    accept(address.first(), outcome(row, address), isLease && has(Trait.JOURNAL));
                }
            }
        } catch (InvalidCellException invalid) {
            valid.problems().add(problem(row, invalid));
        }
    }

    private boolean hasNoHolder(SourceRow row) {
        return cell(row, SUBSCRIBER).isEmpty()
                && (row.kind() == RowKind.ALLOCATION
                        || (cell(row, "mac").isEmpty() && cell(row, "duid").isEmpty()));
    }

    private void skipFree(SourceRow row) {
        if (has(Trait.JOURNAL)) {
            accept(StatedAddress.parse(cell(row, "ip"), "").first(), FREE, true);
        } else {
            valid.counts().countSkipped(ImportFile.NO_SUBSCRIBER);
        }
    }

    private RowOutcome outcome(SourceRow row, StatedAddress address) {
        try {
            boolean isReservation = row.kind() == RowKind.RESERVATION || (settings.isReservations() && !isGeneric);
            LeaseEnd end = LeaseEnd.parse(isReservation && isGeneric ? Map.of() : row.cells(), settings, nowSeconds);
            if (end.isPast(nowSeconds)) {
                return ENDED;
            }
            KnownPool pool = resolver.resolve(
                    row,
                    address.first(),
                    has(Trait.FOREIGN_POOL_NAMES) || row.guessedFields().contains("pool_id"));
            boolean isLease = !isReservation
                    && (end.isTimed()
                            || row.origin().isSession()
                            || end.type() == AllocType.ALLOC_TYPE_SESSION
                            || end.type() == AllocType.ALLOC_TYPE_STICKY);
            if (pool == null || mayRevise.test(pool)) {
                return new RowOutcome.Uncovered(resolver.uncovered(row, address, isLease, pool));
            }
            if (!isLease
                    && !isReservation
                    && end.type() == AllocType.ALLOC_TYPE_UNSPECIFIED
                    && pool.spec().containsMetadata(PoolPlan.IMPORT_MARK_KEY)) {
                // The operator has not chosen this pool's lease time, so it must not end a fixed address.
                end = LeaseEnd.PERMANENT;
                summary.note("Rows without an end are imported as permanent allocations.");
            }
            if (resolver.hasUnknownPoolName(row)) {
                summary.warn(
                        "Column " + layout.usedColumns().getOrDefault("pool_id", "pool")
                                + " names pools that Nexus does not have. Such rows go to the pool that contains their address. If they belong to another address space, pass --space.");
            }
            Prefix unit = pool.unit(address);
            if (isReservation) {
                return new RowOutcome.Reserved(RowParser.reservation(row, pool, unit, !isGeneric));
            }
            ImportRow allocation = RowParser.allocation(row, pool, unit, end);
            if (pool.withholds(unit)) { // A holder from before the exclusion may still have it.
                allocation.markConflict(
                        "NOT_ALLOCATABLE", "the address is a network, broadcast, default gateway or excluded address");
            }
            return new RowOutcome.Allocated(allocation, end.isAboveLimit());
        } catch (InvalidCellException invalid) {
            return dropGuess(row, invalid) ? outcome(row, address) : new RowOutcome.Invalid(problem(row, invalid));
        }
    }

    /** Removes the invalid cell and returns true if its column was only guessed and the row can do without it. */
    private boolean dropGuess(SourceRow row, InvalidCellException invalid) {
        String field = invalid.field();
        boolean isNeeded = field.equals("ip") || field.equals(SUBSCRIBER) || invalid.needsOption();
        if (isNeeded || !row.guessedFields().contains(field) || row.cells().remove(field) == null) {
            return false;
        }
        boolean isEnd = field.equals(LeaseEnd.EXPIRY) || field.equals(LeaseEnd.TTL);
        summary.warn("Values of column " + layout.usedColumns().getOrDefault(field, field) + " that are no valid "
                + field + " were ignored" + (isEnd ? ", so such a lease may end too early. " : ". ")
                + "To list them, name the column with --map " + field + "=COLUMN.");
        return true;
    }

    @Override
    public void vacant(RowPosition position, String address, Vacancy vacancy) {
        mentions.row(position, List.of(address));
        valid.counts().countRead();
        try {
            accept(
                    StatedAddress.parse(address, "").first(),
                    vacancy == Vacancy.FREE ? FREE : WITHHELD,
                    has(Trait.JOURNAL));
        } catch (InvalidCellException invalid) {
            valid.problems().add(problem(position, invalid));
        }
    }

    private void accept(Prefix address, RowOutcome outcome, boolean isJournal) {
        boolean isInvalid = outcome instanceof RowOutcome.Invalid;
        if (!isJournal || (isInvalid && pendingProblems == InvalidRows.KEPT_MAX)) {
            valid.add(address, outcome);
            return;
        }
        RowOutcome earlier = journal.put(address, outcome);
        pendingProblems += (isInvalid ? 1 : 0) - (earlier instanceof RowOutcome.Invalid ? 1 : 0);
        if (earlier != null) {
            valid.counts().count(Omission.SUPERSEDED);
        }
    }

    @Override
    public void member(SourceRow row, boolean isListComplete) {
        try {
            StatedAddress address = StatedAddress.parse(cell(row, "ip"), cell(row, "prefix_length"));
            members.add(
                    resolver.space(cell(row, "space")), cell(row, "pool_id"), address, row.prefixUse(), isListComplete);
        } catch (InvalidCellException ignored) {
            // The validation of the row itself reports a faulty address.
        }
    }

    @Override
    public void skipped(RowPosition position, String reason) {
        valid.counts().countRead();
        valid.counts().countSkipped(reason);
    }

    @Override
    public void invalid(RowPosition position, String column, String message) {
        valid.counts().countRead();
        valid.problems().add(new Problem(position, column, column, message));
    }

    @Override
    public void note(String sentence) {
        summary.note(sentence);
    }

    @Override
    public void warning(String sentence) {
        summary.warn(sentence);
    }

    @Override
    public void unused(RowPosition position, String place, String text) {
        mentions.unused(position, place, text);
    }

    @Override
    public void dismissed(RowPosition position, String text) {
        mentions.dismiss(position, text);
    }

    @Override
    public void boundary() {
        mentions.boundary();
    }

    @Override
    public void network(NetworkFact fact) {
        if (fact.kind() != NetworkFact.Kind.ROUTED) { // A pool that may allocate a routed block needs a warning.
            mentions.row(fact.position(), List.of(fact.addresses()));
        }
        try {
            valid.addNetwork(StatedNetwork.parse(fact, resolver.space(fact.space())));
            foreignNames.checkPoolName(fact.name(), summary);
        } catch (InvalidCellException invalid) {
            summary.warn("Proposed pools ignore the " + invalid.field() + " in " + fact.position() + ": "
                    + invalid.getMessage());
        }
    }

    @Override
    public void nextPool(String name, String next) {
        valid.nextPools().put(ForeignNames.toId(name), ForeignNames.toId(next));
    }

    @Override
    public void block(RowPosition position, String poolId, String prefix, String gatewayId) {
        mentions.row(position, List.of(prefix, gatewayId));
        try {
            if (poolId.isEmpty() || gatewayId.isEmpty()) {
                throw new InvalidCellException("block", "It needs a pool_id and a gateway_id.");
            }
            valid.addBlock(Block.newBuilder()
                    .setPoolId(poolId)
                    .setPrefix(InvalidCellException.require("prefix", AddressText.parsePrefix(prefix))
                            .toString())
                    .setGatewayId(gatewayId)
                    .build());
        } catch (InvalidCellException invalid) {
            summary.warn("The import ignores the block in " + position + ": " + invalid.getMessage());
        }
    }

    /** Passes on the last row of each address of a journal. Call this after the last row. */
    void finish() {
        journal.forEach(valid::add);
        journal = Map.of();
        warnOfRoutedBlocks();
        members.names().forEach(name -> foreignNames.checkPoolName(name, summary));
        valid.addMemberRanges(members.ranges());
        valid.checkDuplicates(this::problem, nowSeconds);
    }

    private void warnOfRoutedBlocks() {
        List<String> blocks = valid.networks().stream()
                .filter(network -> network.kind() == NetworkFact.Kind.ROUTED)
                .map(network -> network.addresses().coveringPrefix().toString())
                .toList();
        if (!blocks.isEmpty()) {
            summary.warn(
                    "A route or netmask gives " + Plurals.count(blocks.size(), "block") + " to subscribers: "
                            + String.join(", ", blocks.subList(0, Math.min(blocks.size(), LISTED_BLOCKS_MAX)))
                            + (blocks.size() > LISTED_BLOCKS_MAX ? ", ..." : ".")
                            + " The pools that --create-pools creates leave routed blocks out. Exclude them from every other pool.");
        }
    }

    private boolean has(Trait trait) {
        return layout.traits().contains(trait);
    }

    private Problem problem(SourceRow row, InvalidCellException invalid) {
        return invalid.field().equals("ip") && !row.addressColumn().isEmpty()
                ? new Problem(row.position(), row.addressColumn(), "ip", String.valueOf(invalid.getMessage()))
                : problem(row.position(), invalid);
    }

    private Problem problem(RowPosition position, InvalidCellException invalid) {
        String column = layout.usedColumns().getOrDefault(invalid.field(), invalid.field());
        return new Problem(position, column, invalid.field(), String.valueOf(invalid.getMessage()));
    }
}
