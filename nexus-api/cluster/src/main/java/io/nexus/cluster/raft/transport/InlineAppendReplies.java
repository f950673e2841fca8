package io.nexus.cluster.raft.transport;

import io.nexus.cluster.common.concurrent.Threads;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.InternalConfigurator;
import org.apache.ratis.thirdparty.io.grpc.InternalConfiguratorRegistry;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Lets a leader handle a follower's successful reply to AppendEntries on the event loop, where Ratis only records it and queues an event.
 * This saves two wake-ups, as {@link InlineAppends} does. A rejection or the end of the stream takes the appender's lock, which is
 * held while entries are read from disk, so those run on another thread.
 *
 * <p>Ratis offers no access to its channel builders, so this class is a configurator of the copy of gRPC that is shaded into Ratis.
 */
final class InlineAppendReplies implements ClientInterceptor {
    private static final int MAX_THREADS = 32;
    private static final Executor EXECUTOR = newExecutor();

    private InlineAppendReplies() {}

    /** The queue holds at most one task for each stream. Idle threads end, so nobody has to close the executor. */
    private static Executor newExecutor() {
        ThreadPoolExecutor pool =
                Threads.daemons("raft-append-replies").fixedPool(MAX_THREADS, new LinkedBlockingQueue<>());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Affects the channels that Ratis creates in this JVM from now on. */
    static synchronized void install() {
        if (!InternalConfiguratorRegistry.wasSetConfiguratorsCalled()) {
            InternalConfiguratorRegistry.setConfigurators(List.of(new InternalConfigurator() {
                @Override
                public void configureChannelBuilder(ManagedChannelBuilder<?> builder) {
                    builder.intercept(new InlineAppendReplies());
                }
            }));
        }
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (!InlineAppends.isAppendEntries(method)) {
            return next.newCall(method, options);
        }
        return new SimpleForwardingClientCall<>(next.newCall(method, options.withExecutor(Runnable::run))) {
            @Override
            public void start(Listener<A> ratis, Metadata headers) {
                super.start(
                        inline(
                                ratis,
                                new CallbackSequence(EXECUTOR, failure -> cancel("Failed to handle a reply", failure))),
                        headers);
            }
        };
    }

    private static <A> ClientCall.Listener<A> inline(ClientCall.Listener<A> ratis, CallbackSequence callbacks) {
        return new ClientCall.Listener<>() {
            @Override
            public void onHeaders(Metadata headers) {
                callbacks.run(false, () -> ratis.onHeaders(headers));
            }

            @Override
            public void onMessage(A reply) {
                callbacks.run(
                        ((AppendEntriesReplyProto) reply).getResult() != AppendResult.SUCCESS,
                        () -> ratis.onMessage(reply));
            }

            @Override
            public void onReady() {
                callbacks.run(false, ratis::onReady);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                callbacks.run(true, () -> ratis.onClose(status, trailers));
            }
        };
    }
}
