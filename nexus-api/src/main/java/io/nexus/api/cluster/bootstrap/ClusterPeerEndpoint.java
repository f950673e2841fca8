package io.nexus.api.cluster.bootstrap;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nexus.api.cluster.TopologyMapper;
import io.nexus.api.cluster.address.AddressAnnouncer;
import io.nexus.api.cluster.heartbeat.FailureDetector;
import io.nexus.api.cluster.heartbeat.HeartbeatResponder;
import io.nexus.api.cluster.identity.DataDirectoryException;
import io.nexus.api.cluster.identity.DiskMarks;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.RpcFailureText;
import io.nexus.api.peer.v1.ClusterPeerServiceGrpc;
import io.nexus.api.peer.v1.DiskMark;
import io.nexus.api.peer.v1.FoundReply;
import io.nexus.api.peer.v1.FoundRequest;
import io.nexus.api.peer.v1.HeardTerm;
import io.nexus.api.peer.v1.HeartbeatReply;
import io.nexus.api.peer.v1.HeartbeatRequest;
import io.nexus.api.peer.v1.HelloReply;
import io.nexus.api.peer.v1.HelloRequest;
import io.nexus.api.peer.v1.ReplaceReply;
import io.nexus.api.peer.v1.ReplaceRequest;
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
    private final BootstrapResponder founding;
    private final DiskMarks marks;
    private final CompletableFuture<DataDirectoryException> outdated = new CompletableFuture<>();
    private volatile @Nullable Running running;

    ClusterPeerEndpoint(BootstrapResponder founding, DiskMarks marks) {
        this.founding = founding;
        this.marks = marks;
    }

    /** The handlers that exist only once this node runs in a cluster. */
    public record Running(
            HeartbeatResponder heartbeats, NodeReplacementHandler handover, FailureDetector watch, Peers peers) {
        /** Adds the addresses at which this node dials the sender, for the sender's {@link AddressAnnouncer}. */
        HeartbeatReply.Builder answer(HeartbeatRequest request) {
            HeartbeatReply.Builder reply = heartbeats.answer(request).toBuilder();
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
        HelloReply remember(String asker, HelloReply reply) {
            HelloReply.Builder more = reply.toBuilder();
            watch.termsTold(asker)
                    .forEach((segment, term) -> more.addHeard(
                            HeardTerm.newBuilder().setSegment(segment).setTerm(term)));
            return more.build();
        }
    }

    void serve(Running parts) {
        running = parts;
    }

    /** Completes when this node must stop, for example because a peer knows a mark that this node's disk lacks. */
    CompletableFuture<DataDirectoryException> outdated() {
        return outdated;
    }

    /**
     * Fails the call and demands a stop. A node with a rolled-back disk must not reply, because its marks would
     * overwrite the peer's evidence of the newer disk.
     */
    private void stop(String asker, DiskMark lost, StreamObserver<?> observer) {
        observer.onError(Status.FAILED_PRECONDITION
                .withDescription("this node runs on an old copy of its disk")
                .asRuntimeException());
        outdated.complete(DiskRollbackCheck.refused(marks, lost, asker));
    }

    /** Returns a mark that this node sent earlier and that its disk now lacks. */
    private Optional<DiskMark> lost(Collection<DiskMark> told) {
        return told.stream().filter(marks::forgot).findFirst();
    }

    @Override
    public void hello(HelloRequest request, StreamObserver<HelloReply> observer) {
        String asker = request.getFrom().getNodeId();
        Running parts = running;
        Optional<DiskMark> lost = lost(request.getToldList());
        if (lost.isPresent() && !request.getAsks()) {
            stop(request.getFrom().getName(), lost.get(), observer);
            return;
        }
        HelloReply reply = founding.hello(request).toBuilder()
                .setTold(marks.toldBy(asker))
                .setForgot(lost.isPresent())
                .build();
        observer.onNext(parts == null ? reply : parts.remember(asker, reply));
        observer.onCompleted();
    }

    @Override
    public void found(FoundRequest request, StreamObserver<FoundReply> observer) {
        answer(founding.found(request), observer);
    }

    @Override
    public void replace(ReplaceRequest request, StreamObserver<ReplaceReply> observer) {
        Running parts = running;
        if (parts == null) {
            observer.onNext(ReplaceReply.newBuilder()
                    .setRefusal("this node is starting")
                    .build());
            observer.onCompleted();
        } else {
            answer(parts.handover.replace(request), observer);
        }
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatReply> observer) {
        Running parts = running;
        String refusal = parts == null ? "this node is starting" : parts.heartbeats.refusal(request);
        if (parts == null || refusal != null) {
            observer.onError(Status.FAILED_PRECONDITION.withDescription(refusal).asRuntimeException());
            return;
        }
        Optional<DiskMark> lost = lost(List.of(request.getTold()));
        if (lost.isPresent() && !request.getAsks()) {
            stop(request.getFrom(), lost.get(), observer);
            return;
        }
        observer.onNext(
                lost.isPresent()
                        ? HeartbeatReply.newBuilder().setForgot(true).build()
                        : parts.answer(request).setMark(marks.last()).build());
        observer.onCompleted();
    }

    private static <T> void answer(CompletableFuture<T> future, StreamObserver<T> observer) {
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
