package io.nexus.cli.bench.workload;

import com.google.protobuf.InvalidProtocolBufferException;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.SyncServiceGrpc;
import io.nexus.api.v1.TablePage;
import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.UnaryGrpcCalls;
import io.nexus.cli.bench.verify.Verification;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A simulated BNG that calls {@code SyncGateway} on one node, without retries. Its sessions never change. Thread-safe. */
final class SyncingBng {
    private static final int PAGE_SESSIONS = 2_000;

    private final SyncGatewayRequest plainCall;
    private final UnaryGrpcCalls node;
    private final Verification verification;

    /** The allocations are serialized, so that a million fit into a small heap. */
    private final Queue<byte[]> sessions = new ConcurrentLinkedQueue<>();

    SyncingBng(String id, UnaryGrpcCalls node, Verification verification) {
        this.plainCall = SyncGatewayRequest.newBuilder()
                .setGatewayId(id)
                .setProcessId("bench")
                .build();
        this.node = node;
        this.verification = verification;
    }

    String id() {
        return plainCall.getGatewayId();
    }

    void add(Allocation session) {
        sessions.add(session.toByteArray());
    }

    int size() {
        return sessions.size();
    }

    /** Sends the whole table, and returns the seconds from its first page to the last response. */
    double sendTable(String token) {
        long start = System.nanoTime();
        Iterator<byte[]> rest = sessions.iterator();
        int number = 0;
        do {
            TablePage.Builder page = TablePage.newBuilder().setToken(token).setNumber(number++);
            while (rest.hasNext() && page.getSessionsCount() < PAGE_SESSIONS) {
                page.addSessions(parse(rest.next()));
            }
            Fleet.await(call(plainCall.toBuilder()
                    .setTable(page.setLast(!rest.hasNext()))
                    .build())::join);
        } while (rest.hasNext());
        return (System.nanoTime() - start) / 1e9;
    }

    /** Makes a call without a page. */
    CompletableFuture<SyncGatewayResponse> call() {
        return call(plainCall);
    }

    private CompletableFuture<SyncGatewayResponse> call(SyncGatewayRequest request) {
        CompletableFuture<SyncGatewayResponse> result = new CompletableFuture<>();
        node.call(
                SyncServiceGrpc.getSyncGatewayMethod(),
                request,
                response -> {
                    verification.countResponse();
                    if (response.getEndCount() + response.getAskedCount() > 0) {
                        verification.violation("The cluster ends or doubts an unchanged session of " + id());
                    }
                    result.complete(response);
                },
                failure -> result.completeExceptionally(new CommandException(
                        ExitCode.FAILED, id() + " could not synchronize: " + failure.getMessage())));
        return result;
    }

    private static Allocation parse(byte[] session) {
        try {
            return Allocation.parseFrom(session);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }
}
