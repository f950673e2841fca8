package io.nexus.api.client;

import io.nexus.api.client.watch.WatchListener;
import io.nexus.api.v1.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an application's watch listener so that each event runs as a client callback: blocking client calls are
 * rejected, and an exception does not end the watch.
 *
 * @param onProgress runs at each progress event, which is every few seconds; must not block
 */
record GuardedWatchListener(WatchListener listener, Runnable onProgress) implements WatchListener {
    @Override
    public void snapshotBegins() {
        BlockingNexus.runCallback(listener::snapshotBegins);
    }

    @Override
    public void snapshotEnds() {
        BlockingNexus.runCallback(listener::snapshotEnds);
    }

    @Override
    public void put(KeyValue entry, @Nullable KeyValue previous) {
        BlockingNexus.runCallback(() -> listener.put(entry, previous));
    }

    @Override
    public void delete(String key, @Nullable KeyValue previous) {
        BlockingNexus.runCallback(() -> listener.delete(key, previous));
    }

    @Override
    public void progress(long stalenessMillis) {
        onProgress.run();
        BlockingNexus.runCallback(() -> listener.progress(stalenessMillis));
    }

    @Override
    public void interrupted(String reason) {
        BlockingNexus.runCallback(() -> listener.interrupted(reason));
    }

    @Override
    public void permissionDenied() {
        BlockingNexus.runCallback(listener::permissionDenied);
    }

    @Override
    public void clusterChanged() {
        BlockingNexus.runCallback(listener::clusterChanged);
    }
}
