package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Reason;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One BNG's connection to the nodes. It retries as the gRPC guide says, under the loss, delay and duplication of the run's {@link Faults}. */
final class ApiChannel {
    private static final int ATTEMPT_MILLIS = 3_000;

    /**
     * One attempt of a request.
     *
     * @param sentMillis when the BNG sent the request's first attempt
     */
    record Attempt(
            String gateway, @Nullable ApiSubscriber line, ApiRequest request, String id, long sentMillis, int ageMillis)
            implements Message {
        @Override
        public String toString() {
            return id + " " + request.name() + (ageMillis == 0 ? "" : " age " + ageMillis);
        }
    }

    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final String name;
    private final String gateway;
    private final RandomStream random;
    private final boolean poolsChange;
    private final Set<Credential.Limits> usedKeys = new HashSet<>();

    /** The BNGs that have taken over this one's sessions, and reclaim them under its id because they do not name themselves. */
    private final Set<ApiChannel> unnamedStandbys = new HashSet<>();

    private int requests;
    private int lastAbandoned;
    private long cutOffUntilMillis;

    /** The scope of the credential with which the next attempts are sent. */
    Credential.Limits key = Credential.Limits.NONE;

    ApiChannel(Run run, SimulatedCluster cluster, String name, String gateway, boolean poolsChange) {
        this.poolsChange = poolsChange;
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.name = name;
        this.gateway = gateway;
        this.random = run.random("network of " + name);
    }

    void addUnnamedStandby(ApiChannel standby) {
        unnamedStandbys.add(standby);
    }

    /** True if this BNG and its unnamed standbys have called with different scopes, so that Nexus may take them for two BNGs with one id. */
    private boolean hasIdWithSeveralScopes() {
        Set<ApiChannel> users = new HashSet<>();
        addUsersOfId(users);
        return users.stream().flatMap(user -> user.usedKeys.stream()).distinct().count() > 1;
    }

    private void addUsersOfId(Set<ApiChannel> users) {
        if (users.add(this)) {
            unnamedStandbys.forEach(standby -> standby.addUsersOfId(users));
        }
    }

    void cutOff(long millis) {
        cutOffUntilMillis = Math.max(cutOffUntilMillis, loop.now() + millis);
    }

    /** The BNG's process dies. Its attempts stay in the network, but nobody retries them or reads their replies. */
    void abandonRequests() {
        lastAbandoned = requests;
    }

    /**
     * Sends a request, and retries it for up to {@code patienceMillis}.
     *
     * @param isWanted once this is false, the BNG stops retrying and ignores the reply
     * @param then gets the final reply, or OUTCOME_UNKNOWN when the time is over
     */
    void send(
            @Nullable ApiSubscriber line,
            ApiRequest request,
            int patienceMillis,
            BooleanSupplier isWanted,
            Consumer<ApiReply> then) {
        int number = ++requests;
        attempt(
                new Attempt(gateway, line, request, name + "-" + number, loop.now(), 0),
                patienceMillis,
                () -> number > lastAbandoned && isWanted.getAsBoolean(),
                then);
    }

    private void attempt(Attempt attempt, int patienceMillis, BooleanSupplier isWanted, Consumer<ApiReply> then) {
        long timeoutMillis = loop.now() + ATTEMPT_MILLIS;
        boolean[] isAnswered = {false};
        Credential.Limits sentKey = key;
        Runnable serve = () -> serve(attempt, sentKey, reply -> {
            if (!isAnswered[0] && loop.now() < timeoutMillis && isWanted.getAsBoolean()) {
                isAnswered[0] = true;
                then.accept(reply);
            }
        });
        transmit(attempt, Scenario.PACKET_LOST, serve);
        if (run.injects(random, run.faults().duplication(), attempt, Scenario.PACKET_DUPLICATED)) {
            transmit(attempt, Scenario.PACKET_LOST, serve);
        }
        loop.after(ATTEMPT_MILLIS + attempt.ageMillis / 4, null, () -> {
            if (isAnswered[0] || !isWanted.getAsBoolean()) {
                return;
            }
            int age = (int) (loop.now() - attempt.sentMillis);
            if (age > patienceMillis) {
                then.accept(ApiReply.refused(Reason.OUTCOME_UNKNOWN));
            } else {
                attempt(
                        new Attempt(gateway, attempt.line, attempt.request, attempt.id, attempt.sentMillis, age),
                        patienceMillis,
                        isWanted,
                        then);
            }
        });
    }

    private void serve(Attempt attempt, Credential.Limits sentKey, Consumer<ApiReply> bng) {
        usedKeys.add(sentKey);
        var unused = attempt.request
                .serve(random.oneOf(cluster.nodes()), sentKey, attempt.id, attempt.ageMillis)
                .thenAccept(reply -> {
                    if (attempt.request.type() == ApiRequest.Type.NAMES_ADDRESS
                            && reply.refusal() == Reason.SEGMENT_RECOVERING) {
                        run.trace().reached(SyncScenario.NAMED_ADDRESS_WHILE_LEARNING);
                    }
                    if (reply.isTransient()) {
                        return;
                    }
                    if (reply.sync() == null) {
                        run.trace().log(attempt.line, () -> attempt + " => " + reply);
                    } else { // a trace shows only the calls that name its address
                        run.trace().logRow(null, () -> attempt + " => " + reply);
                    }
                    // The address that a request names may have been excluded, or have left the pools.
                    // A release names no address, so a pool group refuses it if it fits two leases.
                    // A pool group refuses the release of a gateway id whose pools record different scopes.
                    boolean mayBeInvalid = (poolsChange && attempt.request.namesAddress())
                            || attempt.request.isRelease()
                            || (attempt.request.type() == ApiRequest.Type.RELEASE_OF_BNG && hasIdWithSeveralScopes());
                    if (reply.refusal() == Reason.INVARIANT_BROKEN
                            || (reply.refusal() == Reason.INVALID_FIELD && !mayBeInvalid)) {
                        run.finding(Kind.UNEXPECTED_ANSWER, attempt.line, null).report(attempt + " got " + reply);
                    }
                    transmit(attempt, Scenario.ANSWER_LOST, () -> loop.after(0, null, () -> bng.accept(reply)));
                });
    }

    private void transmit(Attempt attempt, Scenario loss, Runnable arrive) {
        if (loop.now() >= cutOffUntilMillis && !run.injects(random, run.faults().loss(), attempt, loss)) {
            boolean isLate = run.injects(random, run.faults().delay(), attempt, Scenario.PACKET_DELAYED);
            loop.after(random.between(1, isLate ? Faults.TRANSIT_MILLIS_MAX : 20), attempt, arrive);
        }
    }
}
