package io.nexus.cluster.replication;

import static io.nexus.cluster.replication.FeedNetworkTest.await;
import static io.nexus.cluster.replication.FeedNetworkTest.awaitLevel;
import static io.nexus.cluster.replication.FeedNetworkTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Cursor;
import io.nexus.crdt.FeedRing;
import io.nexus.crdt.Position;
import io.nexus.crdt.Verdict;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Followers whose steps are gone at the source: they fetch the stream whole, while it goes on. */
class FeedCatchUpTest {
    private final FeedLab lab = new FeedLab();

    @AfterEach
    void closeLab() throws InterruptedException {
        lab.closeSound();
    }

    @Test
    void freshFollower_fetchesWhole_whileTheOwnerWrites() throws InterruptedException {
        FeedNode owner = lab.member("owner");
        for (int i = 0; i < 5_000; i++) {
            owner.applyQuietly(i, "an allocation with some bytes " + i);
        }
        FeedNode follower = lab.follower("follower");
        Thread writer = new Thread(() -> write(owner, 500));
        writer.start();
        follower.follow();
        writer.join();
        awaitLevel(follower, owner);
        assertThat(follower.installs).isNotEmpty();
        assertThat(follower.counter("nexus_clset_catchup_bytes_total")).isPositive();
        write(owner, 10);
        awaitLevel(follower, owner);
        Position flushed = follower.segment().flushedPosition();
        assertThat(flushed).as("an install survives a crash").isNotNull();
    }

    @Test
    void followerThatFetchesWhole_getsLevel_whenMoreWasWrittenMeanwhileThanTheWindowHolds() {
        FeedNode owner = lab.member("owner");
        owner.applyQuietly(1, "before the window");
        FeedNode follower = lab.follower("follower");
        int meanwhile = FeedRing.DEFAULT_STEPS + 1_000;
        follower.whenInstalled = () -> write(owner, meanwhile);
        follower.follow();
        await("what was written meanwhile", () -> follower.seq() > meanwhile);
        assertThat(follower.installs).hasSize(1);
        awaitLevel(follower, owner);
    }

    @Test
    void whatFollowsACopy_isNotKept_onceTheCopyIsOver() {
        FeedNode owner = lab.member("owner");
        owner.apply(1, "copied");
        Cursor copied =
                Cursor.at(java.util.Objects.requireNonNull(owner.segment().position()));
        Runnable letGo = owner.hub.retainChangeSets(FeedLab.STREAM);
        write(owner, FeedRing.DEFAULT_STEPS + 1);
        assertThat(owner.hub.read(copied, 1).verdict()).isEqualTo(Verdict.STEPS);
        letGo.run();
        assertThat(owner.hub.read(copied, 1).verdict()).isEqualTo(Verdict.TOO_OLD);
    }

    @Test
    void followerFarBehind_losesWhatWasDeletedMeanwhile() {
        FeedNode owner = lab.member("owner");
        FeedNode follower = lab.follower("follower");
        follower.follow();
        write(owner, 50);
        awaitLevel(follower, owner);
        follower.client.unfollow(FeedLab.STREAM).join();
        for (int i = 0; i < 40; i++) {
            owner.applyQuietly(i, null);
        }
        owner.hub.onInstalled(FeedLab.STREAM); // the window does not reach back
        follower.follow();
        awaitLevel(follower, owner);
        assertThat(follower.rows()).hasSize(10);
    }

    @Test
    void rocksStores_tailAndCatchUp(@TempDir Path directory) throws InterruptedException {
        try (NodeStore ofOwner = rocks(directory.resolve("owner"));
                NodeStore ofFollower = rocks(directory.resolve("follower"))) {
            FeedNode owner = lab.member("owner", ofOwner);
            for (int i = 0; i < 3_000; i++) {
                owner.applyQuietly(i, "an allocation with some bytes " + i);
            }
            FeedNode follower = lab.add("follower", ofFollower);
            Thread writer = new Thread(() -> write(owner, 300));
            writer.start();
            follower.follow();
            writer.join();
            awaitLevel(follower, owner);
            owner.apply(5, null);
            awaitLevel(follower, owner);
            assertThat(follower.installs).isNotEmpty();
            assertThat(follower.counter("nexus_clset_divergence_total")).isZero();
            lab.close();
        }
    }

    private static NodeStore rocks(Path directory) {
        return RocksNodeStore.open(directory, FeedNode.RULE, StoreOptions.DEFAULT);
    }
}
