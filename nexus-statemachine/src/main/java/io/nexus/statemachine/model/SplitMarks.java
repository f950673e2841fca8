package io.nexus.statemachine.model;

/**
 * The marks of a <em>split</em>, in which an import releases a pool's rows, deletes the pool and writes the rows to new pools.
 * A pool is <em>closed</em> while it may lack rows. The <em>marker</em> is an empty pool whose metadata names the pool being split.
 * It exists throughout, so every replica of the catalogue that lacks the addresses has the marker.
 */
public final class SplitMarks {
    /** The id and the address space of the marker. A cluster therefore runs one split at a time. */
    public static final String MARKER = "nexus-import-split";

    public static final String POOL_KEY = "pool";
    public static final String SPACE_KEY = "space";
    public static final String RANGE_KEY = "range";
    public static final String CLOSED_KEY = "import.closed";

    /** Starts the request ids of the split's own requests. */
    public static final String REQUEST_ID_PREFIX = "import-split-";

    public static final String REFUSAL =
            "An import is splitting the pool. Try again shortly, or run an interrupted import again with --apply.";

    private SplitMarks() {}

    /** Only feature level 3 has addresses on request, so logs of earlier levels replay unchanged whatever their metadata. */
    public static boolean isClosed(PoolSpec pool) {
        return !pool.options().onRequest().isEmpty() && pool.metadata().containsKey(CLOSED_KEY);
    }
}
