package io.nexus.cli.compat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Sends a {@link Caller}'s requests to the RPCs of session listings, which have no HTTP route. */
final class ListingCalls {
    private ListingCalls() {}

    /** Takes the request as JSON. The reply has the gRPC status code, and the response as JSON. */
    static Caller.Reply send(String target, String method, String json, Duration timeout)
            throws InvalidProtocolBufferException {
        ListingRequest.Builder request = ListingRequest.newBuilder();
        JsonFormat.parser().merge(json, request);
        ManagedChannel channel = Grpc.newChannelBuilder(target, InsecureChannelCredentials.create())
                .build();
        try {
            BngServiceGrpc.BngServiceBlockingStub stub =
                    BngServiceGrpc.newBlockingStub(channel).withDeadlineAfter(timeout.toSeconds(), TimeUnit.SECONDS);
            ListingResponse response = switch (method) {
                case "CompareListing" -> stub.compareListing(request.build());
                case "ApplyListing" -> stub.applyListing(request.build());
                default -> throw new IllegalArgumentException("Unknown RPC " + method);
            };
            return new Caller.Reply(
                    0,
                    List.of(),
                    JsonFormat.printer().preservingProtoFieldNames().print(response),
                    "");
        } catch (StatusRuntimeException e) {
            return new Caller.Reply(e.getStatus().getCode().value(), List.of(), "", e.getMessage());
        } finally {
            channel.shutdownNow();
        }
    }
}
