package io.nexus.cluster.peer.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.nexus.cluster.metrics.Meters;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GuardedCallTest {
    private static final String REFUSAL = "closed: PERMISSION_DENIED, it refuses this node: ";

    private final List<String> events = new ArrayList<>();
    private final List<String> logged = new ArrayList<>();
    private final Meters meters = new Meters();
    private final RefusalLog log =
            new RefusalLog(meters, (port, subject, source, reason) -> logged.add(reason), () -> 0);
    private final TestGuard guard = new TestGuard();
    private final GuardedCall<String, String> call = new GuardedCall<>(new RecordingCall(), guard, log, "peer", "n2");

    @Test
    void refusedCaller_neverReachesTheService() {
        guard.ofCaller = "removed";

        start().onMessage("first");

        assertThat(events).containsExactly(REFUSAL + "removed");
    }

    @Test
    void refusedRequest_closesTheCallOnce_andCancelsTheService() {
        ServerCall.Listener<String> listener = start();

        List.of("first", "forbidden", "third").forEach(listener::onMessage);
        call.sendMessage("late");
        call.close(Status.OK, new Metadata());
        listener.onComplete();

        assertThat(events).containsExactly("received first", REFUSAL + "not allowed", "cancelled");
        assertThat(logged).containsExactly("not allowed");
    }

    @Test
    void callerThatLosesItsRight_getsNoFurtherResponse() {
        start();
        call.sendMessage("first");

        guard.ofCaller = "removed";
        call.sendMessage("second");

        assertThat(events).containsExactly("sent first", REFUSAL + "removed");
    }

    private ServerCall.Listener<String> start() {
        return call.start(new Metadata(), (started, headers) -> new ServerCall.Listener<>() {
            @Override
            public void onMessage(String request) {
                events.add("received " + request);
            }

            @Override
            public void onCancel() {
                events.add("cancelled");
            }
        });
    }

    private static final class TestGuard implements GuardedCall.Guard {
        String ofCaller;

        @Override
        public String checkCaller() {
            return ofCaller;
        }

        @Override
        public String checkRequest(Object request) {
            return request.equals("forbidden") ? "not allowed" : null;
        }
    }

    private final class RecordingCall extends ServerCall<String, String> {
        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(String message) {
            events.add("sent " + message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            events.add("closed: " + status.getCode() + ", " + status.getDescription());
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<String, String> getMethodDescriptor() {
            throw new UnsupportedOperationException();
        }
    }
}
