package io.nexus.api.cluster.bootstrap;

import io.nexus.api.cluster.TopologyMapper;
import io.nexus.api.cluster.identity.BootstrapStage;
import io.nexus.api.cluster.identity.ImmutableSettings;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.cluster.identity.StoredIdentity;
import io.nexus.api.peer.v1.ReplaceReply;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How a blank node takes the plan of a running cluster that names it. Blocks on disk; on the founding thread. */
record TopologyAdoption(NodeIdentity identity, BootstrapConfig terms) {
    private static final Logger log = LoggerFactory.getLogger(TopologyAdoption.class);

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
            plan = TopologyMapper.fromWire(reply.getPlan());
        } catch (IllegalArgumentException e) {
            return "a malformed plan: " + e.getMessage();
        }
        List<String> differences = terms.differences(ImmutableSettings.of(plan));
        if (!differences.isEmpty()) {
            return String.join("; ", differences);
        }
        if (!plan.nodes().contains(terms.self().entry(me.nodeId()))) {
            return "its plan does not name this node yet";
        }
        if (identity.stage() == BootstrapStage.BLANK) {
            identity.replace(plan);
            log.atInfo().addKeyValue("cluster", plan.clusterId()).log(what);
        }
        return "";
    }
}
