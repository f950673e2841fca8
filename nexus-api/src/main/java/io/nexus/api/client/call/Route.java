package io.nexus.api.client.call;

import io.nexus.api.client.node.NodeLink;
import org.jspecify.annotations.Nullable;

/** Chooses the node that a call tries first. Implementations are thread-safe and must not block. */
public interface Route {
    /** Returns the preferred node, or null for any node. Called before each attempt. */
    @Nullable
    NodeLink preferredNode();

    /** Reports a failed attempt, which suggests that the route is out of date. */
    void onAttemptFailed();

    /** Returns a route that always prefers the given node. */
    static Route to(NodeLink link) {
        return new Route() {
            @Override
            public NodeLink preferredNode() {
                return link;
            }

            @Override
            public void onAttemptFailed() {
                // A fixed route has nothing to refresh.
            }
        };
    }
}
