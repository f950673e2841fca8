package io.nexus.server.simulation;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.crdt.Token;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.AllocationView;
import io.nexus.statemachine.model.Reason;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of an {@link ApiRequest}.
 *
 * @param allocation null after a release or a refusal
 * @param refusal null if Nexus has accepted the request
 * @param sync null except for a SyncGateway call
 */
record ApiReply(
        @Nullable Allocation allocation,
        String token,
        @Nullable Reason refusal,
        @Nullable SyncGatewayResponse sync) {
    static final ApiReply DONE = new ApiReply(null, "", null);

    ApiReply(@Nullable Allocation allocation, String token, @Nullable Reason refusal) {
        this(allocation, token, refusal, null);
    }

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
        if (sync != null) {
            return (sync.getTableWanted() ? "table wanted, " : "") + "asked " + sync.getAskedList() + ", end "
                    + sync.getEndList().stream()
                            .map(end -> end.getSubscriberId() + " " + end.getIp() + " " + end.getReason())
                            .toList();
        } else if (allocation == null) {
            return refusal == null ? "done" : refusal.name();
        }
        return address() + " g" + allocation.getGeneration() + " at " + allocation.getGatewayId();
    }
}
