package io.nexus.api.node;

import io.nexus.api.replication.CorruptionListener;
import io.nexus.api.replication.FeedListener;
import io.nexus.api.replication.FeedMetrics;
import io.nexus.api.replication.sink.FeedClient;
import io.nexus.api.replication.source.FeedHub;
import io.nexus.crdt.Step;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Has copies that are wrong put right by whoever writes them: the feed by repair, a member by pulling it anew. Until
 * then nobody is answered from them who can be answered otherwise. Thread-safe, never blocks.
 */
final class RepairDispatcher implements CorruptionListener, IntPredicate, FeedListener {
    private final Parts parts;
    private final Set<Integer> wrongMembers = ConcurrentHashMap.newKeySet();

    /**
     * What it works with.
     *
     * @param others true for a segment that another node seems to have about as far as this one: wrong rows are better than none
     */
    record Parts(
            Supplier<RaftSubsystem> consensus,
            Supplier<FeedClient> feed,
            FeedHub hub,
            FeedMetrics metrics,
            IntPredicate others) {}

    RepairDispatcher(Parts parts) {
        this.parts = parts;
    }

    @Override
    public void foundWrong(int segment) {
        wrongMembers.add(segment); // first: the new rows end it
        if (parts.consensus.get().renew(segment)) {
            parts.metrics.diverged();
        } else {
            wrongMembers.remove(segment);
            parts.feed.get().foundWrong(segment);
        }
    }

    /** The segment has another writer now, who does not know that the copy he took over is wrong. */
    void handedOver(int segment) {
        if (wrongMembers.remove(segment) || !parts.hub.trusts(segment)) {
            foundWrong(segment);
        }
    }

    @Override
    public void onInstalled(int segment) {
        wrongMembers.remove(segment);
    }

    @Override
    public void onStep(Step step) {
        // One more step does not mend what was wrong before.
    }

    /** True if the copy is whole, as far as anybody knows, or there is no other. */
    @Override
    public boolean test(int segment) {
        boolean isWrong = wrongMembers.contains(segment) && parts.others.test(segment);
        return !isWrong && parts.feed.get().intact(segment);
    }
}
