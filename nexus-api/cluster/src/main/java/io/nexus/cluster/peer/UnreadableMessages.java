package io.nexus.cluster.peer;

import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.peer.call.RefusableCall;
import io.nexus.statemachine.model.Reason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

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
        return guard(service, method -> Integer.MAX_VALUE, call -> {});
    }

    /**
     * Like {@link #guard(BindableService)}, and also limits the size of requests.
     *
     * @param bytesMax returns the limit of uncompressed bytes for a method's full name
     * @param onStart receives each call before its service does
     */
    public static ServerServiceDefinition guard(
            BindableService service, ToIntFunction<String> bytesMax, Consumer<RefusableCall<?, ?>> onStart) {
        RefusedMessageLog.SHARED.install();
        ServerServiceDefinition original = service.bindService();
        List<ServerMethodDefinition<?, ?>> methods = original.getMethods().stream()
                .<ServerMethodDefinition<?, ?>>map(method -> guardMethod(
                        method, bytesMax.applyAsInt(method.getMethodDescriptor().getFullMethodName()), onStart))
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
            ServerMethodDefinition<?, R> original, int bytesMax, Consumer<RefusableCall<?, ?>> onStart) {
        ServerMethodDefinition<Object, R> untyped = (ServerMethodDefinition<Object, R>) original;
        MethodDescriptor<Object, R> method = untyped.getMethodDescriptor();
        ServerCallHandler<Object, R> handler = untyped.getServerCallHandler();
        return ServerMethodDefinition.create(
                method.toBuilder(new Parser(method.getRequestMarshaller(), bytesMax), method.getResponseMarshaller())
                        .build(),
                (call, headers) -> {
                    RefusableCall<Object, R> refusable = new RefusableCall<>(call, reason -> log(call, reason));
                    onStart.accept(refusable);
                    return refusable.listen(handler.startCall(refusable, headers), UnreadableMessages::errorOf);
                });
    }

    private static @Nullable StatusRuntimeException errorOf(Object message) {
        return message instanceof Problem problem ? GrpcErrors.of(problem) : null;
    }

    private static void log(ServerCall<?, ?> call, String reason) {
        RefusedMessageLog.SHARED.record(call.getMethodDescriptor().getFullMethodName() + " from "
                + call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) + ": " + reason);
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
                return bytes.read() < 0 ? marshaller.parse(new ByteArrayInputStream(head)) : tooLarge(bytesMax);
            } catch (IOException | RuntimeException e) {
                return describe(e);
            }
        }
    }

    public static Problem tooLarge(int bytesMax) {
        return Problem.of(Reason.MESSAGE_TOO_LARGE, "The gRPC message exceeds maximum size %d.", bytesMax);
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
}
