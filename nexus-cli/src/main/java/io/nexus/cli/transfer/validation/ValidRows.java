package io.nexus.cli.transfer.validation;

import io.nexus.api.v1.Block;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.validation.ImportFile.Problem;
import io.nexus.cli.transfer.validation.RowCounts.Omission;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Collects the rows that count, and checks them against each other. */
final class ValidRows {
    private static final int NETWORKS_MAX = 200_000;

    private final ImportPoolIndex directory;
    private final Map<String, PoolSpec> pools = new TreeMap<>();
    private final List<ImportRow> allocations = new ArrayList<>();
    private final List<ReservedRow> reservations = new ArrayList<>();
    private final List<UncoveredAddress> uncovered = new ArrayList<>();
    private final List<Prefix> withheld = new ArrayList<>();
    private final Set<StatedNetwork> networks = new LinkedHashSet<>();
    private final Map<String, String> nextPools = new HashMap<>();
    private final List<Block> blocks = new ArrayList<>();
    private final RowCounts counts = new RowCounts();
    private final InvalidRows problems = new InvalidRows();
    private final AddressMentions mentions;
    private boolean allowsSeveralPerSubscriber;
    private long aboveLimit;

    ValidRows(ImportPoolIndex directory) {
        this.directory = directory;
        this.mentions = new AddressMentions(directory);
    }

    void allowSeveralPerSubscriber() {
        allowsSeveralPerSubscriber = true;
    }

    void addPool(KnownPool pool) {
        if (pools.putIfAbsent(pool.id(), pool.spec()) != null) {
            throw new InvalidCellException("id", "Pool " + pool.id() + " is already defined in an earlier line.");
        }
        directory.add(pool);
    }

    void addNetwork(StatedNetwork network) {
        if (networks.add(network) && networks.size() > NETWORKS_MAX) {
            throw new InvalidFileException("The file states more than 200,000 subnets, ranges and gateways. Split it.");
        }
    }

    Map<String, String> nextPools() {
        return nextPools;
    }

    /** Adds the ranges of pool tables. They need no limit of their own, because each stands for at least one row. */
    void addMemberRanges(List<StatedNetwork> ranges) {
        networks.addAll(ranges);
    }

    Set<StatedNetwork> networks() {
        return networks;
    }

    void add(Prefix address, RowOutcome outcome) {
        if (outcome instanceof RowOutcome.Allocated allocated) {
            allocations.add(allocated.row());
            aboveLimit += allocated.isAboveLimit() ? 1 : 0;
        } else if (outcome instanceof RowOutcome.Reserved reserved) {
            reservations.add(reserved.row());
        } else if (outcome instanceof RowOutcome.Uncovered missing) {
            uncovered.add(missing.address());
        } else if (outcome instanceof RowOutcome.Invalid invalid) {
            problems.add(invalid.problem());
        } else if (outcome instanceof RowOutcome.Omitted omitted) {
            counts.count(omitted.omission());
            if (omitted.omission() == Omission.WITHHELD) {
                withheld.add(address);
            }
        }
    }

    /**
     * Merges repeated rows, and rejects two holders of one address and two addresses of one holder. Each pass has its own
     * index, so that only one is in memory at a time.
     */
    void checkDuplicates(BiFunction<RowPosition, InvalidCellException, Problem> describe, long nowSeconds) {
        checkAddresses(describe, nowSeconds);
        checkHolders(describe);
    }

    private void checkAddresses(BiFunction<RowPosition, InvalidCellException, Problem> describe, long nowSeconds) {
        Map<String, Map<Prefix, ImportRow>> byPool = new HashMap<>();
        allocations.removeIf(row -> {
            ImportRow earlier = byPool.computeIfAbsent(row.poolId(), unused -> new HashMap<>())
                    .putIfAbsent(row.prefix(), row);
            if (earlier == null) {
                return false;
            }
            if (earlier.hasHolderOf(row)) {
                earlier.takeLaterEnd(row, nowSeconds);
                counts.count(Omission.REPEATED);
            } else {
                String message = row.address() + " is in " + earlier.position() + " for another subscriber.";
                problems.add(describe.apply(row.position(), new InvalidCellException("ip", message)));
            }
            return true;
        });
    }

    private void checkHolders(BiFunction<RowPosition, InvalidCellException, Problem> describe) {
        Map<ImportRow.Holder, ImportRow> byHolder = new HashMap<>();
        allocations.removeIf(row -> {
            ImportRow earlier = byHolder.putIfAbsent(row.holder(), row);
            if (earlier == null) {
                return false;
            }
            if (allowsSeveralPerSubscriber) {
                earlier.allowAnyIaid();
                row.allowAnyIaid();
                return false;
            }
            String message = TerminalText.quote(row.subscriberId()) + " is in " + earlier.position() + " with "
                    + earlier.address() + ". A subscriber can have only one address per pool for each duid and iaid.";
            problems.add(describe.apply(row.position(), new InvalidCellException(RowParser.SUBSCRIBER, message)));
            return true;
        });
    }

    Map<String, PoolSpec> pools() {
        return pools;
    }

    List<ImportRow> allocations() {
        return allocations;
    }

    List<ReservedRow> reservations() {
        return reservations;
    }

    List<UncoveredAddress> uncovered() {
        return uncovered;
    }

    List<Prefix> withheld() {
        return withheld;
    }

    AddressMentions mentions() {
        return mentions;
    }

    RowCounts counts() {
        return counts;
    }

    InvalidRows problems() {
        return problems;
    }

    /** Returns the number of leases that became permanent because they are longer than the API allows. */
    long aboveLimit() {
        return aboveLimit;
    }

    void addBlock(Block block) {
        blocks.add(block);
    }

    List<Block> blocks() {
        return blocks;
    }
}
