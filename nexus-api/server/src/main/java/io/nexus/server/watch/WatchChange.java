package io.nexus.server.watch;

import org.jspecify.annotations.Nullable;

/**
 * The change of one key.
 *
 * @param after the new value, or null if the key was removed
 * @param before the old value if the key was removed or now has another generation or BNG; null if there was none or it is unknown
 */
public record WatchChange(
        String key, @Nullable Watched after, @Nullable Watched before) {
    static WatchChange of(@Nullable Watched after, @Nullable Watched before) {
        Watched any = after != null ? after : before;
        if (any == null) {
            throw new IllegalArgumentException("A change needs an old or a new value.");
        }
        return new WatchChange(any.key(), after, before);
    }

    /** Returns the pool instance of the changed value; see {@link Watched#instance}. */
    public int instance() {
        Watched any = after != null ? after : before;
        return any == null ? 0 : any.instance();
    }

    /**
     * Returns the change as a watcher with this filter sees it, or null if it does not match. If only the old value
     * matches, the watcher sees a removal.
     */
    @Nullable
    WatchChange seenBy(WatchFilter filter) {
        Watched current = after;
        Watched previous = before;
        if (current != null && filter.matches(current)) {
            // A client evicts the old value of a PUT, so a standby's takeover of the same allocation must have none.
            return current instanceof Watched.Allocated lease && lease.hasGenerationOf(previous)
                    ? new WatchChange(key, current, null)
                    : this;
        }
        return previous != null && filter.matches(previous) ? new WatchChange(key, null, previous) : null;
    }
}
