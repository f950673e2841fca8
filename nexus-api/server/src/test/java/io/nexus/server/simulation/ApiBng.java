package io.nexus.server.simulation;

import io.nexus.api.v1.Allocation;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Reason;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A BNG on the API, and its session table. Its {@link LeaseKeeper} keeps the addresses. */
final class ApiBng {
    static final int DIAL_MILLIS = 10_000;
    static final int RELEASE_MILLIS = 30_000;

    /**
     * The choices that the API leaves to a BNG.
     *
     * @param endsAtDeadline false if the BNG keeps a session that it cannot renew, and reclaims its address later
     * @param namesItself renewals have a gateway id, as all other requests do
     * @param quotesToken releases have the token of the session's latest reply
     * @param namesGroup renewals and releases name the pool group, and not the allocation's pool
     */
    record Profile(boolean endsAtDeadline, boolean namesItself, boolean quotesToken, boolean namesGroup) {
        static Profile random(RandomStream random) {
            return new Profile(random.chance(0.3), random.chance(0.6), random.chance(0.5), random.chance(0.3));
        }
    }

    /** How a BNG keeps its addresses. One with RADIUS stands in for the neighbours of the BNGs on the API. */
    enum Protocol {
        RENEWAL,
        SYNC,
        RADIUS
    }

    final Protocol protocol;

    /** Tells the BNG from a namesake in traces. */
    final String name;

    final String id;
    final AddressSource source;
    final Profile profile;
    final ApiChannel channel;
    private final Run run;
    private final SimulatedCluster cluster;
    private final List<ApiObserver> observers;
    private final LeaseKeeper keeper;
    private final Map<ApiSubscriber, ApiSession> table = new LinkedHashMap<>();
    private final @Nullable ClientMistake mistake;

    /** Tells for each subscriber's latest request whether the BNG still awaits the answer. */
    private final Map<ApiSubscriber, BooleanSupplier> awaited = new LinkedHashMap<>();

    /** The scopes of all keys that the BNG has had, as a segment stores them. */
    private final Set<Long> tenants = new HashSet<>();

    private boolean isUp = true;

    /** If set, the BNGs that would quote a token state the generation, and the others only the subscriber. */
    boolean releasesWithoutId;

    ApiBng(
            Run run,
            SimulatedCluster cluster,
            ApiTopology topology,
            String name,
            String id,
            AddressSource source,
            Protocol protocol) {
        this.protocol = protocol;
        this.mistake = topology.fleet.mistake();
        this.run = run;
        this.cluster = cluster;
        this.name = name;
        this.id = id;
        this.source = source;
        this.observers = topology.observers;
        Profile drawn = Profile.random(run.setupRandom());
        profile = protocol == Protocol.RENEWAL ? drawn : new Profile(false, true, true, drawn.namesGroup);
        channel = new ApiChannel(run, cluster, name, id, topology.fleet.changesCatalogue());
        if (source.equals(topology.source)) { // a namesake gets a limited key before its first call
            useKey(channel.key);
        }
        keeper = switch (protocol) {
            case RENEWAL -> new RenewalLoop(run, this);
            case SYNC -> new SyncLoop(run, this, topology);
            case RADIUS -> new AccountingLoop(run, this);
        };
        keeper.start();
    }

    boolean synchronizes() {
        return protocol == Protocol.SYNC;
    }

    Credential.Limits key() {
        return channel.key;
    }

    void useKey(Credential.Limits key) {
        channel.key = key;
        tenants.add(tenant());
    }

    long tenant() {
        return cluster.nodes().get(0).context(key()).scope().tenant();
    }

    boolean hasHadScope(long tenant) {
        return tenants.contains(tenant);
    }

    /** Returns the subscribers for whom the BNG awaits an answer. */
    List<String> pending() {
        awaited.values().removeIf(waits -> !waits.getAsBoolean());
        return awaited.keySet().stream().map(subscriber -> subscriber.name).toList();
    }

    private void ask(ApiSubscriber subscriber, ApiRequest request, BooleanSupplier waits, Consumer<ApiReply> then) {
        long untilMillis =
                mistake == ClientMistake.USES_ABANDONED_ANSWER ? run.loop().now() + 1_000 : Long.MAX_VALUE;
        awaited.put(subscriber, () -> waits.getAsBoolean() && run.loop().now() < untilMillis);
        channel.send(subscriber, request, DIAL_MILLIS, waits, reply -> {
            awaited.remove(subscriber);
            then.accept(reply);
        });
    }

    boolean isUp() {
        return isUp;
    }

    List<ApiSession> sessions() {
        return List.copyOf(table.values());
    }

    String poolIdOf(Allocation stored) {
        return profile.namesGroup ? source.id : stored.getPoolId();
    }

    /**
     * Serves a PPP client, or a DHCP client with Rapid Commit, for as long as it waits.
     *
     * @param wish the address for which the client asks; empty for none
     */
    void allocate(ApiSubscriber subscriber, String wish, BooleanSupplier waits) {
        noteDial(subscriber);
        begin(
                subscriber,
                keeper instanceof AccountingLoop radius
                        ? radius.login(subscriber)
                        : ApiRequest.allocate(
                                subscriber.name, source.target(run.random(name)), id, synchronizes(), wish),
                waits);
    }

    /** Serves a DHCP client, which accepts the offer unless it has another BNG's. */
    void offer(ApiSubscriber subscriber, BooleanSupplier waits, BooleanSupplier accepts) {
        if (protocol == Protocol.RADIUS) {
            if (accepts.getAsBoolean()) {
                allocate(subscriber, "", waits);
            }
            return;
        }
        noteDial(subscriber);
        String target = source.target(run.random(name));
        ask(subscriber, ApiRequest.offer(subscriber.name, target, id, synchronizes()), waits, offer -> {
            if (offer.refusal() != null) {
                subscriber.refused(offer.refusal());
            } else if (accepts.getAsBoolean()) {
                begin(subscriber, ApiRequest.confirm(offer.allocation(), target, id, synchronizes()), waits);
            } else if (run.random(name).chance(0.7)) {
                release(subscriber, offer);
            }
        });
    }

    /** A new dial shows that the subscriber's session here is stale. A BNG that synchronizes may keep it until the grant. */
    private void noteDial(ApiSubscriber subscriber) {
        if (!synchronizes() || run.random(name).chance(0.5)) {
            endStale(subscriber);
        }
        observers.forEach(observer -> observer.dialled(subscriber, this));
    }

    private void endStale(ApiSubscriber subscriber) {
        ApiSession stale = table.get(subscriber);
        if (stale != null && run.random(name).chance(0.5)) {
            hangUp(stale);
        } else if (stale != null) {
            drop(stale);
        }
    }

    private void begin(ApiSubscriber subscriber, ApiRequest request, BooleanSupplier waits) {
        long sentMillis = run.loop().now();
        ask(subscriber, request, waits, reply -> {
            if (request.type() == ApiRequest.Type.NAMES_ADDRESS && reply.refusal() == null) {
                run.trace().reached(SyncScenario.NAMED_ADDRESS_GRANTED);
            }
            if (reply.refusal() != null) {
                subscriber.refused(reply.refusal());
                return;
            }
            endStale(subscriber);
            ApiSession session = new ApiSession(subscriber, this, reply, sentMillis);
            table.put(subscriber, session);
            run.trace().log(subscriber, () -> "session begins on " + session.address + " at " + name);
            subscriber.connected(session);
            observers.forEach(observer -> observer.began(session));
            keeper.keep(session);
        });
    }

    void store(ApiSession session, ApiReply renewal, long sentMillis) {
        session.stored = renewal;
        session.renewedMillis = sentMillis;
        observers.forEach(observer -> observer.renewed(session));
        keeper.keep(session);
    }

    void endOnRefusal(ApiSession session, ApiReply reply) {
        observers.forEach(observer -> observer.refused(session, reply));
        if (run.random(name).chance(0.5)) {
            hangUp(session);
        } else {
            drop(session);
        }
    }

    /** Ends the session, and releases its address. */
    void hangUp(ApiSession session) {
        if (synchronizes() && !run.isHealed() && run.random(name).chance(0.1)) {
            run.trace().reached(SyncScenario.RELEASE_OMITTED);
        } else if (isUp && !session.hasEnded) {
            release(session.subscriber, session.stored);
        }
        drop(session);
    }

    private void release(ApiSubscriber subscriber, ApiReply grant) {
        Allocation stored = grant.allocation();
        channel.send(
                subscriber,
                keeper instanceof AccountingLoop radius
                        ? radius.report("Stop", grant)
                        : releasesWithoutId
                                ? ApiRequest.releaseWithoutId(stored, poolIdOf(stored), profile.quotesToken)
                                : ApiRequest.release(
                                        stored, poolIdOf(stored), id, profile.quotesToken ? grant.token() : ""),
                RELEASE_MILLIS,
                () -> true,
                reply -> {});
    }

    /** Ends the session without a call. */
    void drop(ApiSession session) {
        if (table.remove(session.subscriber, session)) {
            session.hasEnded = true;
            run.trace().log(session.subscriber, () -> "session ends on " + session.address + " at " + name);
            observers.forEach(observer -> observer.ended(session));
            session.subscriber.disconnected(session);
        }
    }

    /** The BNG's process dies. The sessions in its table still use their addresses. */
    void fail() {
        isUp = false;
        channel.abandonRequests();
        awaited.clear();
    }

    void restartWithTable() {
        isUp = true;
        observers.forEach(observer -> observer.restarted(this));
        keeper.start();
        sessions().forEach(keeper::verify);
    }

    /** The BNG has lost its table, and if it renews, it serves nobody until it has released all its leases. */
    void restartEmpty() {
        if (protocol != Protocol.RENEWAL) {
            restartWithTable();
            return;
        }
        channel.send(null, ApiRequest.releaseGateway(id, source.id), RELEASE_MILLIS, () -> true, reply -> {
            if (reply.refusal() == null) {
                isUp = true;
            } else if (reply.refusal() == Reason.INVALID_FIELD) {
                GroupEntry group = cluster.nodes().get(0).context().resolver().localGroup(source.id);
                releaseEach(group == null ? List.of(source.id) : group.pools());
            } else {
                run.loop().after(1_000, this::restartEmpty);
            }
        });
    }

    /** Releases the pools one by one, as the refusal of a whole pool group advises. A single pool must accept the release. */
    private void releaseEach(List<String> pools) {
        if (pools.isEmpty()) {
            isUp = true;
            return;
        }
        channel.send(null, ApiRequest.releaseGateway(id, pools.get(0)), RELEASE_MILLIS, () -> true, reply -> {
            if (reply.refusal() == null) {
                releaseEach(pools.subList(1, pools.size()));
                return;
            }
            if (reply.refusal() == Reason.INVALID_FIELD) {
                run.finding(Violation.Kind.UNEXPECTED_ANSWER, null, null)
                        .report(name + " ReleaseGateway in " + pools.get(0) + " got " + reply);
            }
            run.loop().after(1_000, this::restartEmpty);
        });
    }

    /** Takes the sessions of a failed BNG, except those of subscribers that it serves itself. One that renews also omits those who are dialling. */
    void takeOver(ApiBng failed) {
        if (!profile.namesItself) {
            failed.channel.addUnnamedStandby(channel);
        }
        keeper.start();
        for (ApiSession session : failed.sessions()) {
            if (!table.containsKey(session.subscriber)
                    && (synchronizes() || !session.subscriber.isDialling())
                    && !(profile.endsAtDeadline
                            && session.deadlineMillis() <= run.loop().now())) {
                run.trace().reached(ApiScenario.STANDBY_TAKEOVER);
                failed.table.remove(session.subscriber);
                table.put(session.subscriber, session);
                session.bng = this;
                session.bngs.add(this);
                session.takenOverMillis = run.loop().now();
                observers.forEach(observer -> observer.tookOver(session, failed));
                keeper.verify(session);
            }
        }
    }

    /** Permanent allocations have no renewals, so the BNG reclaims them after every outage. */
    void outageEnded() {
        sessions().stream().filter(ApiSession::isPermanent).forEach(keeper::verify);
    }

    @Override
    public String toString() {
        return name + " " + protocol + " " + profile;
    }
}
