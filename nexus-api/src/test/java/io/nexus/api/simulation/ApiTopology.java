package io.nexus.api.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The BNGs on the API and the current subscribers of one run. */
final class ApiTopology {
    final List<ApiBng> bngs = new ArrayList<>();
    final List<ApiSubscriber> subscribers = new ArrayList<>();
    final List<ApiObserver> observers = new ArrayList<>();
    private final Run run;
    private final String realm;
    private int names;

    /** @param source the id of the pool or pool group */
    ApiTopology(Run run, SimulatedCluster cluster, String source, Fleet fleet) {
        this.run = run;
        realm = fleet.has(ApiBng.Protocol.RADIUS) ? "@" + Isp.REALM : "";
        RandomStream random = run.setupRandom();
        for (int left = random.between(2, 3); left > 0; left--) {
            bngs.add(new ApiBng(
                    run,
                    cluster,
                    "api-" + (bngs.size() + 1),
                    source,
                    observers,
                    fleet.protocolOf(bngs.size()),
                    fleet.mistake()));
        }
        bngs.forEach(bng -> bng.releasesWithoutId = fleet.releasesWithoutId());
        for (int left = random.between(run.poolSize().linesMin, run.poolSize().linesMax); left > 0; left--) {
            add();
        }
    }

    /** A newcomer takes the place of a subscriber that has left for good. */
    void replace(ApiSubscriber gone) {
        subscribers.remove(gone);
        add().dialLater();
    }

    private ApiSubscriber add() {
        ApiSubscriber subscriber = new ApiSubscriber(run, this, "sub" + names++ + realm);
        subscribers.add(subscriber);
        return subscriber;
    }

    boolean hasRadius() {
        return bngs.stream().anyMatch(bng -> bng.protocol == ApiBng.Protocol.RADIUS);
    }

    Stream<ApiSession> sessions() {
        return bngs.stream().flatMap(bng -> bng.sessions().stream());
    }
}
