package io.nexus.cli.bench.rivals;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A gRPC service that returns Nexus's response messages without doing any work. It measures the cost of grpc-java
 * alone, which is the upper bound for any server built on it. The messages are about 100 bytes each way and are handled
 * on the network thread.
 */
public final class EchoService implements BindableService {
    static final MethodDescriptor<AllocateRequest, AllocateResponse> ALLOCATE =
            method("Allocate", AllocateRequest.getDefaultInstance(), AllocateResponse.getDefaultInstance());
    static final MethodDescriptor<LookupRequest, LookupResponse> LOOKUP =
            method("Lookup", LookupRequest.getDefaultInstance(), LookupResponse.getDefaultInstance());

    private static final String SERVICE = "nexus.bench.Echo";

    private static <Q extends com.google.protobuf.Message, R extends com.google.protobuf.Message>
            MethodDescriptor<Q, R> method(String name, Q request, R response) {
        return MethodDescriptor.<Q, R>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("nexus.bench.Echo/" + name)
                .setRequestMarshaller(ProtoUtils.marshaller(request))
                .setResponseMarshaller(ProtoUtils.marshaller(response))
                .build();
    }

    /** Starts a server on the loopback interface. */
    public static Server serve(int port) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .directExecutor()
                .addService(new EchoService())
                .addService(new StreamedEchoService())
                .build()
                .start();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(ALLOCATE, ServerCalls.asyncUnaryCall((request, observer) -> {
                    observer.onNext(allocateResponse(request));
                    observer.onCompleted();
                }))
                .addMethod(LOOKUP, ServerCalls.asyncUnaryCall((request, observer) -> {
                    observer.onNext(lookupResponse(request));
                    observer.onCompleted();
                }))
                .build();
    }

    static AllocateResponse allocateResponse(AllocateRequest request) {
        return AllocateResponse.newBuilder()
                .setIp("10.11.12.13")
                .setPrefixLength(32)
                .setAllocation(allocation(request.getSubscriberId(), request.getPoolId()))
                .setCreated(true)
                .setToken("3.1.123456")
                .build();
    }

    static LookupResponse lookupResponse(LookupRequest request) {
        return LookupResponse.newBuilder()
                .setFound(true)
                .addAllocations(allocation(request.getSubscriberId(), request.getPoolId()))
                .build();
    }

    private static Allocation allocation(String subscriber, String pool) {
        return Allocation.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setIp("10.11.12.13")
                .setPrefixLength(32)
                .setAllocatedAt(1_790_000_000)
                .setGeneration(1)
                .build();
    }
}
