package io.nexus.api.cluster.bootstrap;

import io.nexus.api.cluster.PlanWire;
import io.nexus.api.cluster.identity.HardSettings;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.cluster.identity.Stage;
import io.nexus.api.cluster.identity.StoredIdentity;
import io.nexus.api.peer.v1.ReplaceReply;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How a blank node takes the plan of a running cluster that names it. Blocks on disk; on the founding thread. */
record PlanTaking(NodeIdentity identity, FoundingTerms terms) {
    private static final Logger log = LoggerFactory.getLogger(PlanTaking.class);

    /**
     * The refusal if it is no plan for this node, else empty.
     *
     * @param what that means, for the log
     */
    String take(StoredIdentity me, ReplaceReply reply, String what) {
        if (!reply.getAccepted()) {
            return reply.getRefusal().isEmpty() ? "no" : reply.getRefusal();
        }
        ClusterPlan plan;
        try {
            plan = PlanWire.fromWire(reply.getPlan());
        } catch (IllegalArgumentException e) {
            return "a malformed plan: " + e.getMessage();
        }
        List<String> differences = terms.differences(HardSettings.of(plan));
        if (!differences.isEmpty()) {
            return String.join("; ", differences);
        }
        if (!plan.nodes().contains(terms.self().entry(me.nodeId()))) {
            return "its plan does not name this node yet";
        }
        if (identity.stage() == Stage.BLANK) {
            identity.replace(plan);
            log.atInfo().addKeyValue("cluster", plan.clusterId()).log(what);
        }
        return "";
    }
}
