package io.nexus.server.service.allocation;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.StaticAddressService.StaticAddress;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.DedupCommand.Pin;
import io.nexus.statemachine.command.DedupCommand.Retry;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.PoolEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Ends a subscriber's static addresses that have no lease, as the last step of one release call. A retry covers only those that
 * its first attempt found. A subscriber without static addresses costs no command. Never blocks.
 */
final class StaticRelease {
    private final PoolGroupAccess access;
    private final Supplier<List<StaticAddress>> addresses;
    private final Idempotency idempotency;
    private final CallContext context;

    /** The addresses that the call may end, and the id of their pin. */
    private volatile @Nullable Selection selection;

    private record Selection(List<StaticAddress> addresses, long pinId) {}

    StaticRelease(
            PoolGroupAccess access,
            Supplier<List<StaticAddress>> addresses,
            Idempotency idempotency,
            CallContext context) {
        this.access = access;
        this.addresses = addresses;
        this.idempotency = idempotency;
        this.context = context;
    }

    /**
     * Pins the addresses by the given function, which may add other targets, and returns its result.
     *
     * @param pin takes the segment of each address by its key, and yields the keys of the first attempt
     */
    CompletableFuture<List<Long>> pinWith(long pinId, Function<Map<Long, Integer>, CompletableFuture<List<Long>>> pin) {
        List<StaticAddress> found = addresses.get();
        Map<Long, Integer> segments = new HashMap<>();
        found.forEach(address -> segments.put(key(address), address.pool().segment()));
        return pin.apply(segments).thenApply(pinned -> {
            selection = new Selection(
                    found.stream()
                            .filter(address -> pinned.contains(key(address)))
                            .toList(),
                    pinId);
            return pinned;
        });
    }

    /**
     * Stores the addresses in a pin of their own. This must precede the call's first command. If the segment knows that
     * command but has no pin, an earlier attempt has therefore found no address. Unlike {@link TargetPins}, the call fails if it cannot pin.
     */
    CompletableFuture<?> pinBefore(int segment, LongSupplier firstCommand) {
        if (idempotency.requestId() == null || addresses.get().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        long firstCommandId = firstCommand.getAsLong();
        CommandRouter router = access.router();
        long pinId = context.ids().of("release statics", Long.toString(firstCommandId), idempotency.requestId());
        // Only a known command id passes as a retry beyond the window.
        Command probe = new Retry(new Pin(List.of()), DedupCommand.WINDOW_MILLIS_MAX, 0);
        return pinWith(
                pinId,
                found -> router.submit(segment, firstCommandId, probe, context)
                        .thenApply(known -> new Pin(
                                known.outcome() instanceof Outcome.Pinned ? List.of() : List.copyOf(found.keySet())))
                        .thenCompose(pin -> router.submit(segment, pinId, idempotency.once(pin), context))
                        .thenApply(result -> ((Outcome.Pinned) Outcomes.accepted(result)).targets()));
    }

    CompletableFuture<List<PoolCommands.Result>> end() {
        Selection pinned = selection;
        if (pinned != null) {
            return end(pinned.addresses, address -> CommandIds.after(pinned.pinId + key(address)));
        }
        return end(
                idempotency.requestId() == null ? addresses.get() : List.of(),
                address -> context.ids().next());
    }

    private CompletableFuture<List<PoolCommands.Result>> end(
            List<StaticAddress> selected, ToLongFunction<StaticAddress> commandId) {
        return Futures.all(selected.stream()
                .map(address -> end(address, commandId.applyAsLong(address)))
                .toList());
    }

    private CompletableFuture<PoolCommands.Result> end(StaticAddress address, long commandId) {
        Function<PoolEntry, Command> command = pool -> address.end(pool, StaticCommand.Cause.RELEASE);
        return access.commands().submitOnce(address.pool().spec().id(), commandId, idempotency, command, context);
    }

    /** A later reservation of the same address has another key. */
    private static long key(StaticAddress address) {
        return TargetPins.key(address.pool().instance(), 0, address.unit()) ^ Long.reverse(address.sinceMillis());
    }
}
