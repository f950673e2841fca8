package io.nexus.cluster.membership.bootstrap;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.membership.TopologyMapper;
import io.nexus.cluster.membership.address.AddressAnnouncer;
import io.nexus.cluster.membership.heartbeat.FailureDetector;
import io.nexus.cluster.membership.heartbeat.HeartbeatResponder;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.membership.identity.DiskMarks;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.RpcFailureText;
import io.nexus.cluster.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.cluster.peer.v1.DiskMark;
import io.nexus.cluster.peer.v1.FoundReply;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.HeardTerm;
import io.nexus.cluster.peer.v1.HeartbeatReply;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceReply;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Implements the gRPC service for bootstrap, node replacement and heartbeats, and checks the disk marks that Hello and
 * heartbeat requests carry. Never blocks the calling thread.
 *
 * <p>A request's {@code told} field has the marks that the caller last received from its peers. If this node's disk
 * lacks its own mark, the disk was rolled back. With {@code asks} set, this node only reports that in {@code forgot};
 * without it, this node must stop.
 */
public final class ClusterPeerEndpoint extends ClusterPeerServiceGrpc.ClusterPeerServiceImplBase {
    private final BootstrapResponder responder;
    private final DiskMarks marks;
    private final CompletableFuture<DataDirectoryException> mustStop = new CompletableFuture<>();
    private final CompletableFuture<Long> majorityRolledBack = new CompletableFuture<>();
    private volatile @Nullable Handlers handlers;

    ClusterPeerEndpoint(BootstrapResponder responder, DiskMarks marks) {
        this.responder = responder;
        this.marks = marks;
    }

    /** The handlers that exist only once this node runs in a cluster. */
    public record Handlers(
            HeartbeatResponder heartbeats,
            NodeReplacementHandler replacements,
            FailureDetector failureDetector,
            Peers peers) {
        /** Adds the addresses at which this node dials the sender, for the sender's {@link AddressAnnouncer}. */
        HeartbeatReply.Builder respondToHeartbeat(HeartbeatRequest request) {
            HeartbeatReply.Builder reply = heartbeats.respond(request).toBuilder();
            if (!request.getProofOnly()) {
                peers.others().stream()
                        .filter(peer -> peer.nodeId().equals(request.getFrom()))
                        .forEach(peer -> reply.setSender(TopologyMapper.toWire(peer)));
            }
            return reply;
        }

        /**
         * Adds the terms that the caller reported in earlier heartbeats, for the caller's {@link DiskRollbackCheck}.
         */
        HelloReply withReportedTerms(String caller, HelloReply reply) {
            HelloReply.Builder builder = reply.toBuilder();
            failureDetector
                    .persistedTerms(caller)
                    .forEach((segment, term) -> builder.addHeard(
                            HeardTerm.newBuilder().setSegment(segment).setTerm(term)));
            return builder.build();
        }
    }

    void serve(Handlers current) {
        handlers = current;
    }

    /** Completes when this node must stop, for example because a peer knows a mark that this node's disk lacks. */
    CompletableFuture<DataDirectoryException> mustStop() {
        return mustStop;
    }

    CompletableFuture<Long> majorityRolledBack() {
        return majorityRolledBack;
    }

    /**
     * Fails the call and demands a stop. A node with a rolled-back disk must not reply, because its marks would
     * overwrite the peer's evidence of the newer disk.
     */
    private void failAndStop(String caller, DiskMark missingMark, StreamObserver<?> observer) {
        observer.onError(Status.FAILED_PRECONDITION
                .withDescription("this node's data directory was rolled back")
                .asRuntimeException());
        mustStop.complete(DiskRollbackCheck.rollbackException(marks, missingMark, caller));
    }

    /** Returns a mark that this node sent earlier and that its disk now lacks. */
    private Optional<DiskMark> findMissingMark(Collection<DiskMark> knownMarks) {
        return knownMarks.stream().filter(marks::lacks).findFirst();
    }

    @Override
    public void hello(HelloRequest request, StreamObserver<HelloReply> observer) {
        String caller = request.getFrom().getNodeId();
        Handlers current = handlers;
        Optional<DiskMark> missingMark = findMissingMark(request.getToldList());
        if (missingMark.isPresent() && !request.getAsks()) {
            failAndStop(request.getFrom().getName(), missingMark.get(), observer);
            return;
        }
        if (missingMark.isPresent() && request.getMajorityRolledBack()) {
            // Every receiver derives the same number, so that the pools begin to learn only once.
            majorityRolledBack.complete(
                    request.getToldList().stream().mapToLong(DiskMark::getNonce).sum());
        }
        HelloReply reply = responder.hello(request).toBuilder()
                .setTold(marks.peerMark(caller))
                .setForgot(missingMark.isPresent())
                .build();
        observer.onNext(current == null ? reply : current.withReportedTerms(caller, reply));
        observer.onCompleted();
    }

    @Override
    public void found(FoundRequest request, StreamObserver<FoundReply> observer) {
        replyWhenDone(responder.handleProposal(request), observer);
    }

    @Override
    public void replace(ReplaceRequest request, StreamObserver<ReplaceReply> observer) {
        Handlers current = handlers;
        if (current == null) {
            observer.onNext(ReplaceReply.newBuilder()
                    .setRefusal("this node is starting")
                    .build());
            observer.onCompleted();
        } else {
            replyWhenDone(current.replacements.replace(request), observer);
        }
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatReply> observer) {
        Handlers current = handlers;
        String refusal = current == null ? "this node is starting" : current.heartbeats.refusal(request);
        if (current == null || refusal != null) {
            observer.onError(Status.FAILED_PRECONDITION.withDescription(refusal).asRuntimeException());
            return;
        }
        Optional<DiskMark> missingMark = findMissingMark(List.of(request.getTold()));
        if (missingMark.isPresent() && !request.getAsks()) {
            failAndStop(request.getFrom(), missingMark.get(), observer);
            return;
        }
        observer.onNext(
                missingMark.isPresent()
                        ? HeartbeatReply.newBuilder().setForgot(true).build()
                        : current.respondToHeartbeat(request)
                                .setMark(marks.last())
                                .build());
        observer.onCompleted();
    }

    private static <T> void replyWhenDone(CompletableFuture<T> future, StreamObserver<T> observer) {
        CompletableFuture<T> unused = future.whenComplete((reply, failure) -> {
            if (failure != null) {
                observer.onError(Status.INTERNAL
                        .withDescription(RpcFailureText.text(failure))
                        .withCause(failure)
                        .asRuntimeException());
            } else {
                observer.onNext(reply);
                observer.onCompleted();
            }
        });
    }
}
