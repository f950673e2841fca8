package io.nexus.server.transport.grpc;

import io.grpc.BindableService;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.transport.AllocationOperations;
import io.nexus.server.transport.AllocationOperations.Operation;

/** Serves {@code nexus.v1.AllocationService}. A lookup that finds nothing succeeds with {@code found = false}. */
public final class AllocationEndpoint implements BindableService {
    private final AllocationOperations operations;

    public AllocationEndpoint(AllocationService allocations, LookupService lookups) {
        this.operations = new AllocationOperations(allocations, lookups);
    }

    /** Throws IllegalStateException if a method of the service has no operation. */
    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(AllocationServiceGrpc.getServiceDescriptor())
                .addMethod(unary(operations.allocate))
                .addMethod(unary(operations.offer))
                .addMethod(unary(operations.confirm))
                .addMethod(unary(operations.renew))
                .addMethod(unary(operations.release))
                .addMethod(unary(operations.decline))
                .addMethod(unary(operations.renewAll))
                .addMethod(unary(operations.releaseAll))
                .addMethod(unary(operations.lookupBySubscriber))
                .addMethod(unary(operations.lookupByIp))
                .build();
    }

    private static <Q, T, R> ServerMethodDefinition<Q, R> unary(Operation<Q, T, R> operation) {
        return ServerMethodDefinition.create(
                operation.method(),
                ServerCalls.asyncUnaryCall((request, observer) -> UnaryCalls.respond(
                        observer, context -> operation.call().apply(request, context), operation.response())));
    }
}
