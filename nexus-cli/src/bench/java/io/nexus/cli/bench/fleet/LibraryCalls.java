package io.nexus.cli.bench.fleet;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusStream;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import io.nexus.cli.command.bench.CallMode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls through the client library, as a BNG would. The library routes each call to the leader of the pool's
 * segment and, where that is safe, retries within the call's timeout. Thread-safe.
 */
final class LibraryCalls implements Calls, AutoCloseable {
    private static final int IN_FLIGHT_MAX = 100_000;

    private final NexusClient client;
    private final @Nullable NexusStream stream;

    LibraryCalls(List<String> servers, ClientSecurity security, CallMode callMode, Duration timeout) {
        this.client = new NexusClient(
                ClientSettings.of(servers, timeout).withSecurity(security).withUnderWayMax(IN_FLIGHT_MAX));
        this.stream = callMode == CallMode.streamed ? client.stream() : null;
    }

    @Override
    public void allocate(
            AllocateRequest request, Consumer<AllocateResponse> onResponse, Consumer<Throwable> onFailure) {
        forward(stream == null ? client.allocate(request) : stream.allocate(request), onResponse, onFailure);
    }

    @Override
    public void release(ReleaseRequest request, Consumer<ReleaseResponse> onResponse, Consumer<Throwable> onFailure) {
        forward(stream == null ? client.release(request) : stream.release(request), onResponse, onFailure);
    }

    @Override
    public void renew(RenewRequest request, Consumer<RenewResponse> onResponse, Consumer<Throwable> onFailure) {
        forward(stream == null ? client.renew(request) : stream.renew(request), onResponse, onFailure);
    }

    @Override
    public void lookup(LookupRequest request, Consumer<LookupResponse> onResponse, Consumer<Throwable> onFailure) {
        forward(
                stream == null ? client.lookupBySubscriber(request) : stream.lookupBySubscriber(request),
                onResponse,
                onFailure);
    }

    @Override
    public void lookupByIp(
            LookupByIPRequest request, Consumer<LookupResponse> onResponse, Consumer<Throwable> onFailure) {
        forward(stream == null ? client.lookupByIp(request) : stream.lookupByIp(request), onResponse, onFailure);
    }

    @Override
    public void whoHad(WhoHadRequest request, Consumer<WhoHadResponse> onResponse, Consumer<Throwable> onFailure) {
        forward(client.whoHad(request), onResponse, onFailure);
    }

    private static <R> void forward(
            CompletableFuture<R> future, Consumer<R> onResponse, Consumer<Throwable> onFailure) {
        var unused = future.whenComplete((response, failure) -> {
            if (failure == null) {
                onResponse.accept(response);
            } else {
                onFailure.accept(failure);
            }
        });
    }

    @Override
    public void close() {
        client.close();
    }
}
