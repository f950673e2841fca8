package io.nexus.server.transport.grpc;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Timer;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Counts and times gRPC calls, including those that the client cancels. */
public final class MetricsInterceptor implements ServerInterceptor {
    private final Meters meters;

    /** The series that almost every call updates, by method name. Finding a series by its labels costs more than the update. */
    private final Map<String, Counter> successes = new ConcurrentHashMap<>();

    private final Map<String, Timer> latencies = new ConcurrentHashMap<>();

    public MetricsInterceptor(Meters meters) {
        this.meters = meters;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MeasuredCall<Q, R> measured = new MeasuredCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(measured, headers)) {
            @Override
            public void onCancel() {
                measured.finished(Status.Code.CANCELLED);
                super.onCancel();
            }
        };
    }

    private Counter requests(String method, Status.Code code) {
        Counter counter = code == Status.Code.OK ? successes.get(method) : null;
        if (counter == null) {
            counter = meters.counter(MetricNames.GRPC_REQUESTS, "method", method, "code", code.name());
            if (code == Status.Code.OK) {
                successes.put(method, counter);
            }
        }
        return counter;
    }

    private Timer latency(String method) {
        Timer timer = latencies.get(method);
        if (timer == null) {
            timer = meters.timer(MetricNames.GRPC_LATENCY, "method", method);
            latencies.put(method, timer);
        }
        return timer;
    }

    private final class MeasuredCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final long startNanos = System.nanoTime();
        private final AtomicBoolean finished = new AtomicBoolean();

        MeasuredCall(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            finished(status.getCode());
            meters.countRejection(GrpcErrors.reason(status, trailers));
            super.close(status, trailers);
        }

        void finished(Status.Code code) {
            if (finished.compareAndSet(false, true)) {
                String method = getMethodDescriptor().getFullMethodName();
                requests(method, code).inc();
                if (getMethodDescriptor().getType().serverSendsOneMessage()) {
                    latency(method).update(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
                }
            }
        }
    }
}
