package io.nexus.cli.transfer.listing;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.api.v1.Pool;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.rows.TableFailureRow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Calls the cluster for all BNGs of one run, which share the lists of pools and pool groups. Thread-safe; every method blocks unless it says otherwise. */
public final class ListingClient {
    /** Logins share the segments' queues with the listings, so only this many BNGs call at the same time. */
    private static final int CALLERS_MAX = 8;

    /** A run with the shortest period has little more than this time left after its own limit. */
    private static final int REPORT_TIMEOUT_SECONDS = 2;

    private final NexusClient client;
    private final Map<String, PoolList> poolsBySpace = new ConcurrentHashMap<>();
    private @Nullable Map<String, List<String>> poolsByGroup;
    private final Semaphore turns = new Semaphore(CALLERS_MAX, true);

    /** @param learning the ids of the pools that learn after lost writes */
    record PoolList(List<KnownPool> pools, Set<String> ids, Set<String> learning, long askedNanos) {
        int ageSeconds() {
            return (int) Duration.ofNanos(System.nanoTime() - askedNanos).toSeconds();
        }
    }

    public ListingClient(NexusClient client) {
        this.client = client;
    }

    /** Returns the pools of an address space, or of all if it is empty, as they were when the run first asked for them. */
    PoolList pools(String space) {
        return poolsBySpace.computeIfAbsent(space, this::currentPools);
    }

    /** Returns the ids of the pools that are learning now. */
    public Set<String> learningPools(String space) {
        return currentPools(space).learning();
    }

    private PoolList currentPools(String space) {
        long askedNanos = System.nanoTime();
        List<Pool> pools = Responses.await(client.listPools(ListPoolsRequest.newBuilder()
                        .setSpace(space)
                        .setConsistency(ReadAt.OWNER.consistency())
                        .build()))
                .getPoolsList();
        return new PoolList(
                pools.stream().map(pool -> KnownPool.of(pool.getSpec())).toList(),
                pools.stream().map(pool -> pool.getSpec().getId()).collect(Collectors.toSet()),
                pools.stream()
                        .filter(pool -> pool.getLearning().getPhase().equals("LEARNING"))
                        .map(pool -> pool.getSpec().getId())
                        .collect(Collectors.toSet()),
                askedNanos);
    }

    /** Returns the ids of the pools that a pool or pool group stands for, if any. Only a name that is no pool needs the list of groups. */
    public List<String> poolsCalled(String name, String space) {
        Set<String> known = pools(space).ids();
        return known.contains(name)
                ? List.of(name)
                : groups().getOrDefault(name, List.of()).stream()
                        .filter(known::contains)
                        .toList();
    }

    /** Like {@link #poolsCalled} for several names, but throws a {@link CommandException} if one of them stands for no pool. */
    public Set<String> resolve(List<String> names, String space) {
        Set<String> ids = new TreeSet<>();
        for (String name : names) {
            List<String> members = poolsCalled(name, space);
            if (members.isEmpty()) {
                throw new CommandException(
                        ExitCode.NOT_FOUND, "There is no pool or pool group " + TerminalText.quote(name) + ".");
            }
            ids.addAll(members);
        }
        return ids;
    }

    private synchronized Map<String, List<String>> groups() {
        if (poolsByGroup == null) {
            ListGroupsRequest request = ListGroupsRequest.newBuilder()
                    .setConsistency(ReadAt.OWNER.consistency())
                    .build();
            poolsByGroup = Responses.await(client.catalogue().listGroups(request)).getGroupsList().stream()
                    .collect(Collectors.toMap(Group::getId, Group::getPoolsList));
        }
        return poolsByGroup;
    }

    /**
     * Tells the cluster why a regular table has failed. Does not block. The future never fails, because the caller must show the original
     * error, even if the cluster is unreachable or too old for this request.
     */
    public CompletableFuture<Void> reportFailure(BngSyncRun.Options options, String reason) {
        ListingRequest request = ListingRequest.newBuilder()
                .setStep(SegmentListingStep.NOTE_FAILURE)
                .setBng(options.bng())
                .setPoolId(options.poolIds().stream().findFirst().orElse(""))
                .setSpace(options.space())
                .setPeriodSeconds(options.periodSeconds())
                .setFailure(TableFailureRow.reasonOf(reason))
                .build();
        return client.ask(BngServiceGrpc.getApplyListingMethod(), request).handle((response, failure) -> null);
    }

    /** Waits until these reports of failures are complete, or their time limit has passed. */
    public static void awaitReports(List<CompletableFuture<Void>> reports) {
        CompletableFuture.allOf(reports.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, REPORT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** Waits for the caller's turn, and then makes its calls. */
    <T> T inTurn(Supplier<T> calls) throws InterruptedException {
        turns.acquire();
        try {
            return calls.get();
        } finally {
            turns.release();
        }
    }

    List<BngStatus> bngsCalled(String nameOrAddress) {
        return Responses.await(client.listBngs(ListBngsRequest.newBuilder()
                        .setNameOrAddress(nameOrAddress)
                        .build()))
                .getBngsList();
    }

    ListingResponse compare(ListingRequest.Builder request) {
        return Responses.await(client.ask(BngServiceGrpc.getCompareListingMethod(), request.build()));
    }

    ListingResponse apply(ListingRequest.Builder request) {
        return Responses.await(client.ask(BngServiceGrpc.getApplyListingMethod(), request.build()));
    }
}
