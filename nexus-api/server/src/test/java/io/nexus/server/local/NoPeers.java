package io.nexus.server.local;

import io.grpc.Channel;
import io.nexus.cluster.peer.Peers;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the only node of a cluster sees of others. */
public final class NoPeers implements Peers {
    @Override
    public String selfId() {
        return LocalCluster.NODE;
    }

    @Override
    public List<NodeEntry> others() {
        return List.of();
    }

    @Override
    public @Nullable Channel live(String nodeId) {
        return null;
    }

    @Override
    public @Nullable Channel bulk(String nodeId) {
        return null;
    }
}
