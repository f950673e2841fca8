package io.nexus.server.service.events;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.model.Ids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One refused login or allocation. The constructor shortens the texts, which may come from an invalid request.
 *
 * @param aliases other names of the subscriber: the user name, MAC address and circuit id
 * @param bngNames the BNG's id, followed by its other names and addresses; not empty
 * @param poolId a pool or pool group, which need not exist; empty if unknown
 * @param realm the realm of a RADIUS login, whose ISP supplies an unknown pool; otherwise empty
 * @param caller the scope of the request's credential; null if the credential does not exist
 * @param loginPoolIds the pools that the RADIUS server named for the login; a static address may lie in another
 */
public record RefusedRequest(
        String subscriber,
        List<String> aliases,
        List<String> bngNames,
        String poolId,
        String realm,
        String reason,
        String message,
        @Nullable Scope caller,
        List<String> loginPoolIds) {
    /** The AAA server sent an Access-Reject. */
    public static final String UPSTREAM_REJECT = "UPSTREAM_REJECT";
    /** The AAA server did not respond. */
    public static final String UPSTREAM_TIMEOUT = "UPSTREAM_TIMEOUT";

    /** No pool applies to the login, so its Access-Accept passed without an address. */
    public static final String NO_POOL = "NO_POOL";

    private static final int NAME_CHARS_MAX = Ids.SUBSCRIBER_MAX;
    private static final int MESSAGE_CHARS_MAX = 1_000;
    private static final int LOGIN_POOLS_MAX = 8;

    public RefusedRequest {
        subscriber = canonical(shorten(subscriber, NAME_CHARS_MAX));
        aliases = aliases.stream()
                .map(alias -> canonical(shorten(alias, NAME_CHARS_MAX)))
                .toList();
        bngNames = bngNames.stream().map(name -> shorten(name, NAME_CHARS_MAX)).toList();
        poolId = shorten(poolId, NAME_CHARS_MAX);
        realm = shorten(realm, NAME_CHARS_MAX);
        message = shorten(message, MESSAGE_CHARS_MAX);
        loginPoolIds = loginPoolIds.stream()
                .limit(LOGIN_POOLS_MAX)
                .map(id -> shorten(id, NAME_CHARS_MAX))
                .toList();
    }

    public RefusedRequest(
            String subscriber,
            List<String> aliases,
            List<String> bngNames,
            String poolId,
            String realm,
            String reason,
            String message,
            @Nullable Scope caller) {
        this(subscriber, aliases, bngNames, poolId, realm, reason, message, caller, List.of());
    }

    public RefusedRequest withLoginPools(List<String> ids) {
        return new RefusedRequest(subscriber, aliases, bngNames, poolId, realm, reason, message, caller, ids);
    }

    public static RefusedRequest of(AllocateRequest request, Problem problem, Scope caller) {
        return new RefusedRequest(
                request.getSubscriberId(),
                List.of(request.getMac(), request.getCircuitId()),
                List.of(request.getGatewayId()),
                request.getPoolId(),
                "",
                problem.reason().name(),
                problem.message(),
                caller);
    }

    /** Returns the form that {@link Ids#spellings} includes for every spelling of the id. */
    private static String canonical(String id) {
        return Ids.withLowerCaseRealm(Ids.subscriber(id));
    }

    private static String shorten(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax) + "...";
    }
}
