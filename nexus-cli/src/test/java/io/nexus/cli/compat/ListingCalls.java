package io.nexus.cli.compat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Sends a {@link Caller}'s requests to the RPCs of session listings, which have no HTTP route. */
final class ListingCalls {
    private ListingCalls() {}

    /** Begins a session listing, and returns the JSON fields that its further steps need. */
    static String begin(Caller caller, String bng, String pool) throws IOException, InterruptedException {
        String fields = "\"bng\":\"" + bng + "\",\"pool_id\":\"" + pool + "\"";
        String response = caller.require("RPC CompareListing {" + fields + "}");
        return fields + ",\"token\":" + new ObjectMapper().readTree(response).required("token");
    }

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
