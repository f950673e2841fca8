package io.nexus.server.admin.recovery;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.AgreeMetaReply;
import io.nexus.api.v1.AgreeMetaRequest;
import io.nexus.api.v1.DescribeLogsReply;
import io.nexus.api.v1.DescribeLogsRequest;
import io.nexus.api.v1.FoundPage;
import io.nexus.api.v1.InspectReply;
import io.nexus.api.v1.InspectRequest;
import io.nexus.api.v1.KeepFoundReply;
import io.nexus.api.v1.ReadLogReply;
import io.nexus.api.v1.ReadLogRequest;
import io.nexus.api.v1.RecoveryPeerServiceGrpc;
import io.nexus.api.v1.TellFoundRequest;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.raft.LogEntry;
import io.nexus.server.admin.recovery.replay.NodeLogs;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.model.Incarnation;
import java.io.IOException;

/**
 * Serves the requests of the node that coordinates a recovery. Runs on the threads of the peer port and blocks on disk.
 */
final class RecoveryPeerEndpoint extends RecoveryPeerServiceGrpc.RecoveryPeerServiceImplBase {
    private final TopologyTracker topology;
    private final LocalReplicaInspector inspector;
    private final RecoveryFiles files;
    private final NodeLogs logs;

    RecoveryPeerEndpoint(RecoveryContext context) {
        this.topology = context.topology();
        this.inspector = new LocalReplicaInspector(context);
        this.files = context.files();
        this.logs = new NodeLogs(context.raftDirectory(), files);
    }

    @Override
    public void inspect(InspectRequest request, StreamObserver<InspectReply> observer) {
        respond(request.getClusterId(), observer, () -> inspector.inspect(request));
    }

    @Override
    public void agreeMeta(AgreeMetaRequest request, StreamObserver<AgreeMetaReply> observer) {
        respond(request.getClusterId(), observer, () -> {
            Incarnation next = IncarnationCodec.decode(request.getIncarnation().asReadOnlyByteBuffer());
            String refusal = files.acceptMetaIncarnation(next);
            return AgreeMetaReply.newBuilder()
                    .setRefusal(refusal == null ? "" : refusal)
                    .build();
        });
    }

    @Override
    public void keepFound(FoundPage page, StreamObserver<KeepFoundReply> observer) {
        respond(page.getClusterId(), observer, () -> {
            PendingOrphanStore.save(files, page);
            return KeepFoundReply.getDefaultInstance();
        });
    }

    @Override
    public void tellFound(TellFoundRequest request, StreamObserver<FoundPage> observer) {
        respond(
                request.getClusterId(),
                observer,
                () -> PendingOrphanStore.readPage(
                        files,
                        new PendingOrphanStore.RecoveryId(
                                request.getSegment(), request.getIncarnation(), request.getNonce()),
                        request.getPage()));
    }

    @Override
    public void describeLogs(DescribeLogsRequest request, StreamObserver<DescribeLogsReply> observer) {
        respond(request.getClusterId(), observer, () -> {
            DescribeLogsReply.Builder reply = DescribeLogsReply.newBuilder();
            logs.summaries(request.getSegment()).forEach(log -> reply.addLogs(log.toMessage()));
            return reply.build();
        });
    }

    @Override
    public void readLog(ReadLogRequest request, StreamObserver<ReadLogReply> observer) {
        respond(request.getClusterId(), observer, () -> {
            ReadLogReply.Builder reply = ReadLogReply.newBuilder();
            for (LogEntry entry :
                    logs.reader(request.getSegment(), request.getIncarnation()).read(request.getFromIndex())) {
                reply.addEntriesBuilder()
                        .setTerm(entry.term())
                        .setIndex(entry.index())
                        .setBatch(entry.batch());
            }
            return reply.build();
        });
    }

    @FunctionalInterface
    private interface Handler<T> {
        T get() throws IOException;
    }

    private <T> void respond(String clusterId, StreamObserver<T> observer, Handler<T> handler) {
        if (!clusterId.equals(topology.current().clusterId())) {
            observer.onError(Status.FAILED_PRECONDITION
                    .withDescription("This node belongs to another cluster.")
                    .asRuntimeException());
            return;
        }
        T reply;
        try {
            reply = handler.get();
        } catch (IOException | RuntimeException e) {
            observer.onError(Status.INTERNAL.withDescription(String.valueOf(e)).asRuntimeException());
            return;
        }
        observer.onNext(reply);
        observer.onCompleted();
    }
}
