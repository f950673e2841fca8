package io.nexus.server.retry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.nexus.api.client.call.RetryFields;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.local.LocalRouter;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.CatalogueCommand.GiveUpRemoval;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.DedupCommand.Retry;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** One seeded run: random calls, mixed with retries of earlier calls and commands that must leave the state as it is. */
final class RetrySimulation implements AutoCloseable {
    /** The rows of the waits after lost writes, for which even a retry shows that its BNG is reachable. */
    private static final List<Byte> WAITS_FOR_CALLS = List.of(RowKeys.LEARNING, RowKeys.AWAITED_TABLES);

    private static final long WINDOW_MILLIS = DedupCommand.WINDOW_MILLIS_MAX;

    /** A retry gets these rejections again. After any other rejection, it may take effect for the first time. */
    private static final Set<String> FINAL_REASONS =
            Set.of("NO_SUCH_ALLOCATION", "GENERATION_CHANGED", "VERSION_MISMATCH");

    /** These send commands in parallel, so a seed does not decide which one is the n-th. */
    private static final Set<String> CONCURRENT_RPCS = Set.of("ReleaseAll", "RenewAll", "ReleaseGateway");

    /** The RPCs that succeeded and were retried afterwards. */
    final Set<String> retriedRpcs = new HashSet<>();

    final Set<String> commandTypes = ConcurrentHashMap.newKeySet();
    int expiredRetries;

    private final RetryCluster nexus = new RetryCluster();
    private final LocalCluster cluster = nexus.cluster;
    private final Random random;
    private final RandomCalls calls;
    private final List<Call> history = new ArrayList<>();
    private final List<LocalRouter.LogEntry> commands = new CopyOnWriteArrayList<>();
    private final List<String> trace = new ArrayList<>();

    /** A duplicate has restored the claim of an allocation that has ended. It gives nobody an address; any call may drop it. */
    private boolean hasLateClaim;
    /** A BNG has called in this step. A learning pool counts any call as a report, also a retry. */
    private boolean hasBngCalled;

    /** Gives the retries of finished calls a new request id, as a faulty client would. */
    boolean changesRequestIds;

    private static final class Call {
        final String rpc;
        final Message request;
        final long sentMillis;
        final List<String> attempts = new ArrayList<>();
        boolean isFinal;
        boolean succeeded;
        /** A retry with an age was refused, so a delayed first attempt must have no effect. */
        boolean isOvertaken;

        Call(String rpc, Message request, long sentMillis) {
            this.rpc = rpc;
            this.request = request;
            this.sentMillis = sentMillis;
        }
    }

    RetrySimulation(long seed) {
        random = new Random(seed);
        calls = new RandomCalls(nexus, random);
        calls.setUp();
        cluster.router.log(this::applied);
    }

    private void applied(LocalRouter.LogEntry entry) {
        Command command = entry.envelope().command();
        commandTypes.add(command.getClass().getSimpleName());
        commandTypes.add(DedupCommand.unwrap(command).getClass().getSimpleName());
        boolean isBngCall =
                ClaimCommand.Call.in(command) != null || DedupCommand.unwrap(command) instanceof Command.Renew;
        hasBngCalled |= isBngCall;
        boolean changedState = entry.applied().updates().stream()
                .anyMatch(update -> RetryCluster.isState(update.key())
                        && !(isBngCall && WAITS_FOR_CALLS.contains(RowKeys.kind(update.key()))));
        // A learning pool notes the call but postpones the request, whose first effect is still to come.
        boolean isPostponed = entry.applied().outcomes().get(0) instanceof Outcome.Rejected rejected
                && rejected.reason() == Reason.SEGMENT_RECOVERING;
        if (changedState && !isPostponed && !(command instanceof Command.Expire)) {
            commands.add(entry);
        }
    }

    void step() {
        hasBngCalled = false;
        int choice = random.nextInt(100);
        if (choice < 45 || history.isEmpty()) {
            newCall();
        } else if (choice < 85) {
            retryCall(recent(history));
        } else if (choice < 96 && !commands.isEmpty()) {
            retryCommand(recent(commands));
        } else if (choice < 99) {
            trace.add("reload");
            cluster.router.reload();
        } else {
            pass(random.nextInt(3) == 0 ? 700 : 100);
        }
    }

    private void newCall() {
        pass(1);
        String rpc = calls.nextRpc();
        Message request = nexus.request(rpc, calls.request(rpc));
        // The router must also deduplicate its own retries of calls that have no request id.
        boolean isAnonymous = random.nextInt(8) == 0;
        Call call = new Call(
                rpc,
                isAnonymous ? request : RetryFields.withRequestId(request, "r" + trace.size()),
                cluster.clockMillis.get());
        AtomicInteger countdown = new AtomicInteger(Integer.MAX_VALUE);
        if (!isAnonymous && !CONCURRENT_RPCS.contains(rpc) && random.nextInt(5) == 0) {
            // The call stops after one of its commands, as if the node had crashed there.
            countdown.set(random.nextInt(5));
            cluster.router.loseAnswers(
                    command -> !(command instanceof GiveUpRemoval) && countdown.getAndDecrement() == 0);
        }
        String reason = send(call, call.request);
        cluster.router.loseAnswers(command -> false);
        call.attempts.add(countdown.get() < 0 ? "an answer was lost" : "no answer was lost");
        if (!isAnonymous && !call.isFinal && rpc.endsWith("Pool")) {
            // Any later call may deliver a half-written pool revision to its segment, which would look like an effect.
            retryCall(call);
        }
        // A renewal goes on without a pin if the group's home does not answer, so its retry may act on a later binding.
        boolean skippedPin = countdown.get() < 0
                && !reason.equals("OUTCOME_UNKNOWN")
                && (rpc.equals("Renew") || rpc.equals("Confirm"));
        if (!isAnonymous && !skippedPin) {
            history.add(call);
        }
    }

    private void retryCall(Call call) {
        pass(1);
        long ageMillis = cluster.clockMillis.get() - call.sentMillis;
        boolean statesAge = ageMillis >= WINDOW_MILLIS || random.nextBoolean();
        Message retry = statesAge
                ? RetryFields.withRetryAge(call.request, TimeUnit.MILLISECONDS.toNanos(ageMillis))
                : call.request;
        if (!call.isFinal) {
            Map<String, String> before = call.isOvertaken && !statesAge ? nexus.state() : null;
            String reason = send(call, retry);
            if (before != null) {
                assertSame(before, nexus.state());
            }
            call.isOvertaken |= statesAge && call.rpc.matches("Allocate|Offer") && reason.equals("POOL_EXHAUSTED");
            return;
        }
        if (changesRequestIds) {
            retry = RetryFields.withRequestId(retry, "changed" + trace.size());
        }
        Map<String, String> before = nexus.state();
        String reason = nexus.call(call.rpc, retry).reason();
        trace.add("retry " + describe(call, retry, reason) + " after " + call.attempts);
        assertSame(before, nexus.state());
        if (reason.equals("RETRY_EXPIRED")) {
            assertThat(ageMillis).as("age of an expired retry").isGreaterThan(WINDOW_MILLIS - 10_000);
            expiredRetries++;
        }
        if (call.succeeded) {
            retriedRpcs.add(call.rpc);
        }
    }

    private String send(Call call, Message request) {
        String reason = nexus.call(call.rpc, request).reason();
        trace.add(describe(call, request, reason));
        call.attempts.add(describe(call, request, reason));
        call.succeeded = reason.isEmpty();
        call.isFinal = call.succeeded || FINAL_REASONS.contains(reason);

        return reason;
    }

    /** Proposes a command again under its id, as the router does after an unknown outcome. */
    private void retryCommand(LocalRouter.LogEntry entry) {
        pass(1);
        Command command = entry.envelope().command();
        long ageMillis = cluster.clockMillis.get() - entry.applied().clockMillis();
        Command retry = Retry.dependsOnWindow(command) ? Retry.of(command, ageMillis) : command;
        Map<String, String> before = nexus.state();
        trace.add("router retries " + retry + " after " + entry.applied().outcomes());
        cluster.router
                .submit(entry.segment(), entry.envelope().commandId(), retry, LocalCluster.deadlineNanos())
                .join();
        Map<String, String> after = nexus.state();
        hasLateClaim |= command instanceof BindingCommand.ClaimBinding && !before.equals(after);
        assertSame(before, after);
    }

    private void assertSame(Map<String, String> before, Map<String, String> after) {
        if (hasBngCalled) {
            for (byte kind : WAITS_FOR_CALLS) {
                String learning = "%02x".formatted(kind);
                List.of(before, after).forEach(state -> state.keySet().removeIf(key -> key.startsWith(learning)));
            }
        }
        if (hasLateClaim) {
            String claims = "%02x".formatted(RowKeys.GROUP_BINDING);
            List.of(before, after).forEach(state -> state.keySet().removeIf(key -> key.startsWith(claims)));
        }
        if (!before.equals(after)) {
            Set<String> changed = new TreeSet<>(before.keySet());
            changed.addAll(after.keySet());
            changed.removeIf(key -> before.containsKey(key) && before.get(key).equals(after.get(key)));
            throw new AssertionError("the last retry changed " + changed + ":\n"
                    + String.join("\n", trace.subList(Math.max(0, trace.size() - 60), trace.size())));
        }
    }

    private static String describe(Call call, Message request, String reason) {
        return call.rpc + " " + request.toString().replace('\n', ' ') + "-> " + (reason.isEmpty() ? "OK" : reason);
    }

    /** Prefers the last entries, which are inside the window. */
    private <T> T recent(List<T> entries) {
        int range = random.nextInt(4) == 0 ? entries.size() : Math.min(entries.size(), 30);
        return entries.get(entries.size() - 1 - random.nextInt(range));
    }

    private void pass(long seconds) {
        cluster.nanoClock.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
        long beforeMillis = cluster.clockMillis.get();
        cluster.passSeconds(seconds);
        cluster.directory
                .everOverlapping(
                        "default", AddressText.parsePrefix("10.0.0.0/8").get())
                .forEach(pool -> endDuePhase(pool, beforeMillis));
    }

    /**
     * Any entry ends a learning phase or a wait for reports whose time has come, and updates the list of awaited BNGs. The
     * leader's tick comes first here, so no retry takes the blame.
     */
    private void endDuePhase(PoolEntry pool, long sinceMillis) {
        LearningRow row = cluster.directory.learning(pool.instance());
        boolean isDue = row != null
                && (row.phase() == LearningRow.Phase.LEARNING
                        || (sinceMillis < row.untilMillis() && row.untilMillis() <= cluster.clockMillis.get()));
        if (isDue || cluster.directory.awaitedTables(pool.instance()).reports() != null) {
            cluster.router
                    .submit(pool.segment(), 0, new Command.Tick(), LocalCluster.deadlineNanos())
                    .join();
        }
    }

    @Override
    public void close() {
        nexus.close();
    }
}
