package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.DedupCommand.Once;
import io.nexus.statemachine.command.DedupCommand.Pin;
import io.nexus.statemachine.command.DedupCommand.Retry;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.rows.Receipt;
import io.nexus.statemachine.storage.Rows;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Applies {@link DedupCommand} in the meta group. Each receipt is a RECEIPT row; memory holds only their ids and times.
 * Single-threaded, except for {@link #windowMillis}.
 */
final class CatalogueDeduplicator {
    /** The oldest receipt is evicted to make room beyond this number. */
    static final int RECEIPTS_MAX = 65_536;

    /** Bounds the work of one command. A command adds at most one receipt, so the cleanup keeps up. */
    private static final int DROPPED_PER_RECEIPT_MAX = 16;

    private final TreeSet<Stored> oldestFirst =
            new TreeSet<>(Comparator.comparingLong(Stored::clockMillis).thenComparingLong(Stored::commandId));

    /** Receipts up to this time may have been evicted for lack of room; 0: none. */
    private volatile long evictedUntilMillis;

    private record Stored(long clockMillis, long commandId) {}

    void load(Rows rows) {
        oldestFirst.clear();
        rows.scan(
                CatalogueKeys.prefix(CatalogueKeys.RECEIPT),
                (key, value) ->
                        oldestFirst.add(new Stored(new ByteReader(value).vint(), CatalogueKeys.commandId(key))));
        updateWindow();
    }

    /** Every id that was applied less than this many milliseconds ago is remembered. */
    long windowMillis(long clockMillis) {
        long evictedUntil = evictedUntilMillis;
        return evictedUntil == 0
                ? DedupCommand.WINDOW_MILLIS_MAX
                : Math.max(0, Math.min(DedupCommand.WINDOW_MILLIS_MAX, clockMillis - evictedUntil));
    }

    /** @param engine applies a command that is not a {@link DedupCommand} */
    Outcome decide(
            long commandId, Command command, long clockMillis, PendingRows pending, Function<Command, Outcome> engine) {
        if (command instanceof Retry retry) {
            long windowMillis = windowMillis(clockMillis);
            return retry.ageMillis() < windowMillis || pending.get(CatalogueKeys.receipt(commandId)) != null
                    ? decide(commandId, retry.command(), clockMillis, pending, engine)
                    : Receipt.expired(retry.ageMillis(), windowMillis);
        }
        if (!(command instanceof Once once)) {
            return command instanceof Pin pin ? new Outcome.Pinned(pin.targets()) : engine.apply(command);
        }
        byte[] row = pending.get(CatalogueKeys.receipt(commandId));
        if (row != null) {
            ByteReader reader = new ByteReader(row);
            reader.vint(); // the time
            return Receipt.read(reader).replay(once);
        }
        Outcome outcome = decide(commandId, once.command(), clockMillis, pending, engine);
        if (Receipt.isFinal(outcome) && !(once.command() instanceof Command.Tick)) {
            remember(commandId, new Receipt(once.fingerprint(), outcome), clockMillis, pending);
        }
        return outcome;
    }

    private void remember(long commandId, Receipt receipt, long clockMillis, PendingRows pending) {
        for (int dropped = 0; dropped < DROPPED_PER_RECEIPT_MAX && !oldestFirst.isEmpty(); dropped++) {
            Stored oldest = oldestFirst.first();
            if (oldestFirst.size() < RECEIPTS_MAX
                    && clockMillis - oldest.clockMillis < DedupCommand.WINDOW_MILLIS_MAX) {
                break;
            }
            oldestFirst.remove(oldest);
            pending.delete(CatalogueKeys.receipt(oldest.commandId));
        }
        oldestFirst.add(new Stored(clockMillis, commandId));
        pending.put(
                CatalogueKeys.receipt(commandId),
                receipt.write(new ByteWriter().vint(clockMillis)).toByteArray());
        updateWindow();
    }

    /** Uses only the remaining rows, so a reloaded replica computes the same window. */
    private void updateWindow() {
        evictedUntilMillis = oldestFirst.size() < RECEIPTS_MAX ? 0 : oldestFirst.first().clockMillis;
    }
}
