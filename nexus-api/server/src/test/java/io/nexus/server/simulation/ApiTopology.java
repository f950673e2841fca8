package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The BNGs on the API and the current subscribers of one run. */
final class ApiTopology {
    final List<ApiBng> bngs = new ArrayList<>();
    final List<ApiSubscriber> subscribers = new ArrayList<>();
    final List<ApiObserver> observers = new ArrayList<>();

    /** The source of all BNGs except a {@linkplain Variation#NAMESAKE namesake}. */
    final AddressSource source;

    final Fleet fleet;
    private final Run run;
    private final SimulatedCluster cluster;
    private int names;

    ApiTopology(Run run, SimulatedCluster cluster, AddressSource source, Fleet fleet) {
        this.run = run;
        this.cluster = cluster;
        this.source = source;
        this.fleet = fleet;
        RandomStream random = run.setupRandom();
        for (int left = random.between(2, 3); left > 0; left--) {
            String id = "api-" + (bngs.size() + 1);
            bngs.add(new ApiBng(run, cluster, this, id, id, source, fleet.protocolOf(bngs.size())));
        }
        bngs.forEach(bng -> bng.releasesWithoutId = fleet.releasesWithoutId());
        for (int left = random.between(run.poolSize().linesMin, run.poolSize().linesMax); left > 0; left--) {
            add(source);
        }
    }

    /** Adds a BNG with the id of the first one, and subscribers that dial only there. It renews if any BNG does not synchronize. */
    void addNamesake(AddressSource own) {
        ApiBng.Protocol protocol = allSynchronize() ? ApiBng.Protocol.SYNC : ApiBng.Protocol.RENEWAL;
        bngs.add(new ApiBng(run, cluster, this, "namesake", bngs.get(0).id, own, protocol));
        for (int left = run.setupRandom().between(3, 4); left > 0; left--) {
            add(own);
        }
    }

    /** A newcomer takes the place of a subscriber that has left for good. */
    void replace(ApiSubscriber gone) {
        subscribers.remove(gone);
        add(gone.source).dialLater();
    }

    private ApiSubscriber add(AddressSource from) {
        String realm = from.equals(source) && fleet.has(ApiBng.Protocol.RADIUS) ? "@" + Isp.REALM : "";
        ApiSubscriber subscriber = new ApiSubscriber(run, this, "sub" + names++ + realm, from);
        subscribers.add(subscriber);
        return subscriber;
    }

    List<ApiBng> bngsOf(AddressSource from) {
        return bngs.stream().filter(bng -> bng.source.equals(from)).toList();
    }

    /** Returns the BNG that calls, or has called, with this id and scope. */
    ApiBng callerOf(String gateway, long tenant) {
        return bngs.stream()
                .filter(bng -> bng.id.equals(gateway) && bng.hasHadScope(tenant))
                .findFirst()
                .orElseThrow();
    }

    boolean hasNamesake(ApiBng bng) {
        return bngs.stream().anyMatch(other -> other.id.equals(bng.id) && !other.equals(bng));
    }

    boolean allSynchronize() {
        return bngs.stream().allMatch(ApiBng::synchronizes);
    }

    boolean hasRadius() {
        return bngs.stream().anyMatch(bng -> bng.protocol == ApiBng.Protocol.RADIUS);
    }

    Stream<ApiSession> sessions() {
        return bngs.stream().flatMap(bng -> bng.sessions().stream());
    }
}
