package io.nexus.api.peer;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.error.GrpcErrors;
import io.nexus.api.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;

/**
 * Ends a gRPC call whose request cannot be parsed, with a status that names the cause. gRPC parses a message before any
 * interceptor sees it, and would answer UNKNOWN and log a stack trace. The marshaller of a guarded method therefore
 * returns a failure as if it were the message, and the listener in front of the service takes it out.
 */
public final class UnreadableMessages {
    private static final int CAUSES_MAX = 16;

    private UnreadableMessages() {}

    /** Returns the guarded service. An interceptor around it must not assume that a request has the method's type. */
    public static ServerServiceDefinition guard(BindableService service) {
        return guard(service, Integer.MAX_VALUE);
    }

    /** Like {@link #guard(BindableService)}, and also refuses a request of more than {@code bytesMax} uncompressed bytes. */
    public static ServerServiceDefinition guard(BindableService service, int bytesMax) {
        RefusedMessageLog.SHARED.install();
        ServerServiceDefinition original = service.bindService();
        List<ServerMethodDefinition<?, ?>> methods = original.getMethods().stream()
                .<ServerMethodDefinition<?, ?>>map(method -> guardMethod(method, bytesMax))
                .toList();
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        original.getServiceDescriptor().getName())
                .setSchemaDescriptor(original.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder guarded = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(guarded::addMethod);
        return guarded.build();
    }

    @SuppressWarnings("unchecked") // The handler receives only requests that its own marshaller has parsed.
    private static <R> ServerMethodDefinition<Object, R> guardMethod(
            ServerMethodDefinition<?, R> original, int bytesMax) {
        ServerMethodDefinition<Object, R> untyped = (ServerMethodDefinition<Object, R>) original;
        MethodDescriptor<Object, R> method = untyped.getMethodDescriptor();
        ServerCallHandler<Object, R> handler = untyped.getServerCallHandler();
        return ServerMethodDefinition.create(
                method.toBuilder(new Parser(method.getRequestMarshaller(), bytesMax), method.getResponseMarshaller())
                        .build(),
                (call, headers) -> {
                    RefusableCall<R> refusable = new RefusableCall<>(call);
                    return refusable.listen(handler.startCall(refusable, headers));
                });
    }

    /** Returns a {@link Problem} in place of a message that cannot be parsed. */
    private record Parser(MethodDescriptor.Marshaller<Object> marshaller, int bytesMax)
            implements MethodDescriptor.Marshaller<Object> {
        @Override
        public InputStream stream(Object message) {
            return marshaller.stream(message);
        }

        @Override
        public Object parse(InputStream bytes) {
            try {
                if (bytes instanceof KnownLength && bytes.available() <= bytesMax) {
                    return marshaller.parse(bytes);
                }
                byte[] head = bytes.readNBytes(bytesMax);
                return bytes.read() < 0
                        ? marshaller.parse(new ByteArrayInputStream(head))
                        : Problem.of(Reason.MESSAGE_TOO_LARGE, "The gRPC message exceeds maximum size %d.", bytesMax);
            } catch (IOException | RuntimeException e) {
                return describe(e);
            }
        }
    }

    private static Problem describe(Exception failure) {
        Status status = Status.fromThrowable(failure);
        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) { // too large once it is decompressed
            return Problem.of(Reason.MESSAGE_TOO_LARGE, "%s.", String.valueOf(status.getDescription()));
        }
        Throwable cause = failure;
        for (int depth = 0; cause.getCause() != null && depth < CAUSES_MAX; depth++) {
            cause = cause.getCause();
        }
        return Problem.field("request", "The message is malformed: %s", String.valueOf(cause.getMessage()));
    }

    /** A call that can be closed behind the back of its service, which may be sending on another thread. */
    private static final class RefusableCall<R> extends SimpleForwardingServerCall<Object, R> {
        private boolean closed;
        private volatile boolean refused;

        RefusableCall(ServerCall<Object, R> call) {
            super(call);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!refused) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(R message) {
            if (!refused) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!refused) {
                closed = true;
                super.close(status, trailers);
            }
        }

        private synchronized void refuse(Problem problem) {
            RefusedMessageLog.SHARED.record(getMethodDescriptor().getFullMethodName() + " from "
                    + getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) + ": " + problem.message());
            refused = true;
            if (!closed) {
                StatusRuntimeException error = GrpcErrors.of(problem);
                super.close(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
            }
        }

        ServerCall.Listener<Object> listen(ServerCall.Listener<Object> service) {
            return new SimpleForwardingServerCallListener<>(service) {
                @Override
                public void onMessage(Object message) {
                    if (refused) {
                        return;
                    }
                    if (message instanceof Problem problem) {
                        refuse(problem);
                    } else {
                        super.onMessage(message);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!refused) {
                        super.onHalfClose();
                    }
                }

                /** The service did not close a refused call itself, so it must see a cancellation to clean up. */
                @Override
                public void onComplete() {
                    if (refused) {
                        super.onCancel();
                    } else {
                        super.onComplete();
                    }
                }
            };
        }
    }
}
