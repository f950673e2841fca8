package io.nexus.server.simulation;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One session listing of a BNG, and how far the {@link ListingRun} that sends it has got. */
final class Listing {
    /** The user name of each listed address, or an empty one. */
    final Map<String, String> users = new TreeMap<>();

    /** The addresses that the BNG should have listed too. */
    final Set<String> omitted = new TreeSet<>();

    /** When the run sent its first BEGIN step. */
    final long begunMillis;

    long endedMillis = Long.MAX_VALUE;

    /** The run has sent a COUNT_TABLE step. */
    boolean mayBeCounted;

    Listing(long begunMillis) {
        this.begunMillis = begunMillis;
    }
}
