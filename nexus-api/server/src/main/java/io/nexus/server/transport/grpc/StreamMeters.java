package io.nexus.server.transport.grpc;

import com.codahale.metrics.Counter;
import io.grpc.Status;
import io.nexus.api.v1.Reply;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;

/** Records the metrics of streamed calls. Thread-safe. */
final class StreamMeters {
    private final Meters meters;
    private final Map<Integer, Counter> byCode = new ConcurrentHashMap<>();

    StreamMeters(Meters meters) {
        this.meters = meters;
    }

    void registerGauges(IntSupplier streams, IntSupplier callsInFlight) {
        meters.gauge(MetricNames.STREAMS, streams::getAsInt);
        meters.gauge(MetricNames.STREAM_CALLS_OPEN, callsInFlight::getAsInt);
    }

    void countReply(Reply reply) {
        if (reply.hasError()) {
            meters.countRejection(GrpcErrors.reason(reply.getError()));
        }
        int code = reply.hasError() ? reply.getError().getCode() : Status.Code.OK.value();
        byCode.computeIfAbsent(
                        code,
                        number -> meters.counter(
                                MetricNames.STREAM_CALLS,
                                "code",
                                Status.fromCodeValue(number).getCode().name()))
                .inc();
    }
}
