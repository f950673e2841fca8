package io.nexus.cli.bench.fleet;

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
import java.util.function.Consumer;

/**
 * Sends the requests of a workload, independent of the transport. A request goes to one node and is not retried, so the
 * measurement shows what that node did. The exception is {@link LibraryCalls}, which measures the client library with
 * its routing and retries.
 *
 * <p>The methods never block or throw. Exactly one of the two callbacks runs once, on a network thread or before the
 * method returns.
 */
public interface Calls {
    void allocate(AllocateRequest request, Consumer<AllocateResponse> onResponse, Consumer<Throwable> onFailure);

    void release(ReleaseRequest request, Consumer<ReleaseResponse> onResponse, Consumer<Throwable> onFailure);

    void renew(RenewRequest request, Consumer<RenewResponse> onResponse, Consumer<Throwable> onFailure);

    void lookup(LookupRequest request, Consumer<LookupResponse> onResponse, Consumer<Throwable> onFailure);

    void lookupByIp(LookupByIPRequest request, Consumer<LookupResponse> onResponse, Consumer<Throwable> onFailure);

    /** Always uses a unary call, whatever the transport of the other methods. */
    void whoHad(WhoHadRequest request, Consumer<WhoHadResponse> onResponse, Consumer<Throwable> onFailure);
}
