package io.nexus.api.service.radius.simulation;

import io.nexus.api.mapping.ProtoMapper;
import io.nexus.api.service.AllocationView;
import io.nexus.api.v1.Allocation;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.Reason;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@link ApiRequest}.
 *
 * @param allocation null after a release or a refusal
 * @param refusal null if Nexus has accepted the request
 */
record ApiReply(
        @Nullable Allocation allocation,
        String token,
        @Nullable Reason refusal) {
    static final ApiReply DONE = new ApiReply(null, "", null);

    static ApiReply of(AllocationView view, Token token) {
        return new ApiReply(ProtoMapper.allocation(view), token.encode(), null);
    }

    static ApiReply refused(Reason reason) {
        return new ApiReply(null, "", reason);
    }

    /** True if the BNG repeats the request on another node. */
    boolean isTransient() {
        return new Answer(Map.of(), refusal).isTransient();
    }

    /** Returns the address or prefix as {@link SimulatedCluster} spells it. */
    String address() {
        return allocation.getIp() + (allocation.getIp().contains(":") ? "/" + allocation.getPrefixLength() : "");
    }

    @Override
    public String toString() {
        if (allocation == null) {
            return refusal == null ? "done" : refusal.name();
        }
        return address() + " g" + allocation.getGeneration() + " at " + allocation.getGatewayId();
    }
}
