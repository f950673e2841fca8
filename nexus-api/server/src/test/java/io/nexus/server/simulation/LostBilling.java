package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Billing allocates an address in the lost writes. Its customer configures the address by hand, so no BNG reports it, and no session may
 * get it before the operator resumes the pool. The customer has left by then.
 */
final class LostBilling implements ApiObserver {
    static final String CUSTOMER = "by-hand";

    private final Run run;
    private final SimulatedCluster cluster;
    private final ApiTopology topology;
    private @Nullable PoolEntry pool;
    private @Nullable String address;

    LostBilling(Run run, SimulatedCluster cluster, ApiTopology topology) {
        this.run = run;
        this.cluster = cluster;
        this.topology = topology;
    }

    /** Allocates in the pool in which the backup has billing's earlier allocation, if there is one. */
    void allocateAfter(Map<Integer, SegmentImage> backup) {
        String earlier = topology.subscribers.get(0).permanentAddress;
        if (earlier == null || cluster.operatorsCause() == LossCause.UNSTATED) { // level 5 has no wait for the operator
            return;
        }
        pool = cluster.poolOf(earlier);
        ApiReply reply =
                cluster.await(ApiRequest.provision(CUSTOMER, pool.spec().id())
                        .serve(cluster.nodes().get(0), "lost-billing", 0));
        if (reply.allocation() != null) {
            long unit = AddressPlan.unitContaining(pool.spec(), SimulatedCluster.prefix(reply.address()))
                    .orElseThrow();
            // The subscriber who has the address in the backup may return to it, which the manual lists as a remaining
            // risk.
            boolean wasFree = !backup.get(pool.segment()).rows().containsKey(RowKeys.allocation(pool.instance(), unit));
            address = wasFree ? reply.address() : null;
        }
    }

    @Override
    public void began(ApiSession session) {
        if (session.address.equals(address)) {
            run.finding(Kind.ADDRESS_ON_TWO_LINES, session.subscriber, address)
                    .report(session + " has the address of billing's lost allocation");
        }
    }

    /** The operator resumes the pool as soon as it has heard from its BNGs. */
    void resumeIfLearned() {
        if (pool != null && cluster.learning(pool).phase() == LearningRow.Phase.AVOIDING) {
            resume();
        }
    }

    void resume() {
        if (pool != null) {
            run.trace().log(null, () -> "the operator resumes billing's pool");
            address = null;
            cluster.commit(pool.segment(), new LearningCommand.End(pool.instance(), false));
            pool = null;
        }
    }
}
