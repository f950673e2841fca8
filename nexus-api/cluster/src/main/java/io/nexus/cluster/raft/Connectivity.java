package io.nexus.cluster.raft;

import java.util.List;

/** Tells how broken links between running nodes affect the choice of leaders. Thread-safe and non-blocking. */
public interface Connectivity {
    /** A network in which every link works. */
    Connectivity INTACT = new Connectivity() {
        @Override
        public List<String> betterLeaders(List<String> voters, List<String> candidates) {
            return List.of();
        }

        @Override
        public List<String> bestLeaders(List<String> voters, List<String> candidates) {
            return candidates;
        }

        @Override
        public boolean isStable() {
            return true;
        }
    };

    /**
     * Returns the best of the candidates if this node should give them its leadership of a Raft group with these voters, or else
     * an empty list.
     */
    List<String> betterLeaders(List<String> voters, List<String> candidates);

    /** Returns the candidates that would serve the most nodes, for a node that must give up its leadership in any case. */
    List<String> bestLeaders(List<String> voters, List<String> candidates);

    /** Returns false while a link is broken and for some time afterwards, because the link may fail again. */
    boolean isStable();
}
