package io.nexus.server.transport.grpc;

import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.CreateCredentialRequest;
import io.nexus.api.v1.CredentialChange;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.ExpireCredentialRequest;
import io.nexus.api.v1.ListCredentialsRequest;
import io.nexus.api.v1.ListCredentialsResponse;
import io.nexus.api.v1.RevokeCredentialRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.CredentialMapper;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.access.CredentialService;
import io.nexus.statemachine.model.Credential;
import java.time.InstantSource;
import java.util.List;

/** Serves {@code nexus.v1.CredentialService}. */
public final class CredentialEndpoint extends CredentialServiceGrpc.CredentialServiceImplBase {
    /** A page of the largest credentials stays below the 4 MiB that gRPC clients accept by default. */
    private static final int PAGE_SIZE = 100;

    private final CredentialService credentials;
    private final InstantSource clock;

    public CredentialEndpoint(CredentialService credentials, InstantSource clock) {
        this.credentials = credentials;
        this.clock = clock;
    }

    @Override
    public void createCredential(CreateCredentialRequest request, StreamObserver<CredentialChange> observer) {
        UnaryCalls.respond(
                observer,
                context -> credentials.create(
                        CredentialMapper.credential(request),
                        CredentialMapper.expiry(request),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                this::change);
    }

    @Override
    public void expireCredential(ExpireCredentialRequest request, StreamObserver<CredentialChange> observer) {
        UnaryCalls.respond(
                observer,
                context -> credentials.expire(
                        request.getName(),
                        CredentialMapper.expiry(request),
                        request.getForce(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                this::change);
    }

    @Override
    public void revokeCredential(RevokeCredentialRequest request, StreamObserver<CredentialChange> observer) {
        UnaryCalls.respond(
                observer,
                context -> credentials.revoke(
                        request.getName(),
                        request.getForce(),
                        Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                        context),
                this::change);
    }

    @Override
    public void listCredentials(ListCredentialsRequest request, StreamObserver<ListCredentialsResponse> observer) {
        UnaryCalls.respond(
                observer,
                context -> credentials.list(ProtoMapper.freshness(request.getConsistency()), context),
                listed -> page(listed, offset(request.getPageToken())));
    }

    private static int offset(String pageToken) {
        if (!pageToken.matches("[0-9]{0,9}")) {
            throw Problem.field("page_token", "The value must be the next_page_token of the previous page.")
                    .exception();
        }
        return pageToken.isEmpty() ? 0 : Integer.parseInt(pageToken);
    }

    private ListCredentialsResponse page(CredentialService.Listed listed, int offset) {
        List<Credential> all = listed.credentials();
        int end = Math.min(all.size(), offset + PAGE_SIZE);
        long now = clock.millis();
        return ListCredentialsResponse.newBuilder()
                .addAllCredentials(all.subList(Math.min(offset, end), end).stream()
                        .map(credential -> CredentialMapper.info(credential, now))
                        .toList())
                .setNextPageToken(end < all.size() ? Integer.toString(end) : "")
                .setAsOf(ProtoMapper.asOf(listed.asOf()))
                .setAnsweredBy(listed.answeredBy())
                .build();
    }

    private CredentialChange change(CredentialService.Change change) {
        return CredentialChange.newBuilder()
                .setCredential(CredentialMapper.info(change.credential(), clock.millis()))
                .setChanged(change.changed())
                .addAllUnconfirmedNodes(change.unconfirmedNodes())
                .setToken(change.token().encode())
                .build();
    }
}
