package io.nexus.cli.bench.rivals;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.Call;
import io.nexus.api.v1.CallBatch;
import io.nexus.api.v1.Reply;
import io.nexus.api.v1.ReplyBatch;
import io.nexus.api.v1.StreamServiceGrpc;

/**
 * The streamed variant of {@link EchoService}. It replies to each batch of calls with one batch, on the network thread.
 */
final class StreamedEchoService extends StreamServiceGrpc.StreamServiceImplBase {
    @Override
    public StreamObserver<CallBatch> calls(StreamObserver<ReplyBatch> out) {
        return new StreamObserver<>() {
            @Override
            public void onNext(CallBatch batch) {
                ReplyBatch.Builder replies = ReplyBatch.newBuilder();
                batch.getCallsList().forEach(call -> replies.addReplies(reply(call)));
                out.onNext(replies.build());
            }

            @Override
            public void onError(Throwable cause) {
                // The client disconnects at the end of every run.
            }

            @Override
            public void onCompleted() {
                out.onCompleted();
            }
        };
    }

    private static Reply.Builder reply(Call call) {
        Reply.Builder reply = Reply.newBuilder().setId(call.getId());
        return call.hasAllocate()
                ? reply.setAllocated(EchoService.allocateResponse(call.getAllocate()))
                : reply.setLookedUp(EchoService.lookupResponse(call.getLookupBySubscriber()));
    }
}
