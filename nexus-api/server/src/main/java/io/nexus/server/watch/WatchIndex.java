package io.nexus.server.watch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the watchers that may match a change without examining the others. Serving thread only. */
final class WatchIndex {
    private final Map<IndexKey, Set<WatchSession>> sessions = new HashMap<>();

    void add(WatchSession session) {
        for (Selector selector : session.filter.selectors()) {
            sessions.computeIfAbsent(selector.indexKey(), key -> new LinkedHashSet<>())
                    .add(session);
        }
    }

    void remove(WatchSession session) {
        for (Selector selector : session.filter.selectors()) {
            Set<WatchSession> found = sessions.get(selector.indexKey());
            if (found != null && found.remove(session) && found.isEmpty()) {
                sessions.remove(selector.indexKey());
            }
        }
    }

    /** Returns the watchers whose filter may match the old or the new value of any of the changes. */
    Set<WatchSession> interestedIn(List<WatchChange> changes) {
        Set<WatchSession> interested = new LinkedHashSet<>();
        for (WatchChange change : changes) {
            List<IndexKey> keys = new ArrayList<>();
            Watched after = change.after();
            Watched before = change.before();
            if (after != null) {
                keys.addAll(IndexKey.of(after));
            }
            if (before != null) {
                keys.addAll(IndexKey.of(before));
            }
            for (IndexKey key : keys) {
                Set<WatchSession> found = sessions.get(key);
                if (found != null) {
                    interested.addAll(found);
                }
            }
        }
        return interested;
    }
}
