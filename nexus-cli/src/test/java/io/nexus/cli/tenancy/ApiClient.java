package io.nexus.cli.tenancy;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.ErrorInfo;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** Sends calls to the HTTP and gRPC ports of one node, in plaintext. */
final class ApiClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
            .preservingProtoFieldNames()
            .usingTypeRegistry(JsonFormat.TypeRegistry.newBuilder()
                    .add(ErrorInfo.getDescriptor())
                    .build());

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String httpAddress;
    private final ManagedChannel channel;
    private final UnaryOperator<String> keyOfCredential;

    ApiClient(String grpcAddress, String httpAddress, UnaryOperator<String> keyOfCredential) {
        this.httpAddress = httpAddress;
        this.keyOfCredential = keyOfCredential;
        this.channel = Grpc.newChannelBuilder(grpcAddress, InsecureChannelCredentials.create())
                .build();
    }

    Reply send(Call call) throws Exception {
        String authorization = "Bearer " + keyOfCredential.apply(call.credential());
        return call.isRpc() ? sendRpc(call, authorization) : sendHttp(call, authorization);
    }

    private Reply sendHttp(Call call, String authorization) throws IOException, InterruptedException {
        String[] methodAndPath = call.target().split(" ", 2);
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create("http://" + httpAddress + methodAndPath[1]))
                        .method(
                                methodAndPath[0],
                                HttpRequest.BodyPublishers.ofString(call.body().toString()))
                        .header("Accept", "application/json")
                        .header("Authorization", authorization)
                        .timeout(TIMEOUT)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return new Reply(Integer.toString(response.statusCode()), Call.JSON.readTree(response.body()));
    }

    /** Sends one message, and returns the first message of the response. */
    private Reply sendRpc(Call call, String authorization) throws IOException, ReflectiveOperationException {
        MethodDescriptor schema = schema(call.target());
        Message.Builder request = DynamicMessage.newBuilder(schema.getInputType());
        JsonFormat.parser().merge(call.body().toString(), request);
        var method = io.grpc.MethodDescriptor.<Message, Message>newBuilder()
                .setFullMethodName(call.target())
                .setType(io.grpc.MethodDescriptor.MethodType.SERVER_STREAMING)
                .setRequestMarshaller(ProtoUtils.marshaller(request.getDefaultInstanceForType()))
                .setResponseMarshaller(ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(schema.getOutputType())))
                .build();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
        try {
            var responses = ClientCalls.blockingServerStreamingCall(
                    ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT),
                    request.build());
            Message first = responses.next();
            responses.forEachRemaining(later -> {});
            return new Reply("OK", Call.JSON.readTree(PRINTER.print(first)));
        } catch (StatusRuntimeException e) {
            return new Reply(
                    e.getStatus().getCode().name(),
                    TextNode.valueOf(String.valueOf(e.getStatus().getDescription())));
        }
    }

    private static MethodDescriptor schema(String fullMethodName) throws ReflectiveOperationException {
        String[] serviceAndMethod = fullMethodName.split("/", 2);
        var service = (ServiceDescriptor) Class.forName(serviceAndMethod[0].replace("nexus.", "io.nexus.api.") + "Grpc")
                .getMethod("getServiceDescriptor")
                .invoke(null);
        return ((ProtoServiceDescriptorSupplier) service.getSchemaDescriptor())
                .getServiceDescriptor()
                .findMethodByName(serviceAndMethod[1]);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
