package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.server.service.TestLog;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.RowUpdate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A segment was rebuilt from a copy of before some of its pools were deleted or changed. */
class EndedPoolsTest {
    private static final int SEGMENT = 3;

    private final InMemoryNodeStore store = new InMemoryNodeStore((key, value) -> OptionalLong.empty());
    private final PoolEntry same = TestLog.pool("same", "10.1.0.0/24", 1, SEGMENT);
    private final PoolEntry gone = TestLog.pool("gone", "10.2.0.0/24", 2, SEGMENT);
    private final PoolEntry sealed = TestLog.pool("sealed", "10.3.0.0/24", 3, SEGMENT);
    private final PoolEntry before = TestLog.pool("changed", "10.4.0.0/24", 4, SEGMENT);
    private final PoolEntry after = before.changed(before.spec());

    /** This node's copy of the catalogue has not heard of it yet. */
    private final PoolEntry young = TestLog.pool("young", "10.5.0.0/24", 5, SEGMENT);

    private final List<PoolEntry> others = new ArrayList<>();

    @TempDir
    Path dir;

    private static Position at(int segment, int incarnation) {
        return new Position(segment, incarnation, 7, 1, 1, 5, 0, Digest.ZERO, 0);
    }

    private static Incarnation second(int segment) {
        return new Incarnation(segment, 2, 77, Position.start(segment, 1, 9), List.of("n1"), true);
    }

    /** @param rebuilt segments */
    private PoolCatchUp copies(int... rebuilt) {
        List<RowUpdate> catalogue = new ArrayList<>();
        for (PoolEntry pool : List.of(same, after)) {
            catalogue.add(new RowUpdate(CatalogueKeys.entry(pool.instance()), null, PoolEntryCodec.encode(pool)));
        }
        for (PoolEntry pool : others) {
            catalogue.add(new RowUpdate(CatalogueKeys.entry(pool.instance()), null, PoolEntryCodec.encode(pool)));
        }
        byte[] counter = new ByteWriter().u32(young.instance()).toByteArray();
        catalogue.add(new RowUpdate(CatalogueKeys.nextInstance(), null, counter));
        for (int segment : rebuilt) {
            byte[] decided = IncarnationCodec.encode(second(segment));
            catalogue.add(new RowUpdate(CatalogueKeys.incarnation(segment), null, decided));
        }
        store.segment(0).commit(at(0, 1), catalogue);
        List<RowUpdate> pools = new ArrayList<>();
        for (PoolEntry pool : List.of(same, gone, sealed, before, young)) {
            byte[] row = new PoolRow(pool, pool.equals(sealed), 0).encode();
            pools.add(new RowUpdate(RowKeys.pool(pool.instance()), null, row));
        }
        store.segment(SEGMENT).commit(at(SEGMENT, 2), pools);
        return new PoolCatchUp(store, new Incarnations(store.segment(0), new RecoveryFiles(dir)));
    }

    @Test
    void news_ofDeletedAndChangedPools_andOfNoOthers() {
        assertThat(copies(SEGMENT).commands(SEGMENT, 2, 0))
                .containsExactly(new Command.EndPool(gone.instance()), new Command.OpenPool(after));
    }

    @Test
    void news_fromARebuiltCatalogue_endsOnlyWhatIsEmpty() {
        assertThat(copies(SEGMENT, 0).commands(SEGMENT, 2, 0))
                .containsExactly(new Command.SealPool(gone.instance()), new Command.OpenPool(after));
    }

    @Test
    void news_fromARebuiltCatalogue_endsWhatAnotherPoolHasTakenThePlaceOf() {
        others.add(TestLog.pool("other", "10.2.0.128/25", 9, 1));
        assertThat(copies(SEGMENT, 0).commands(SEGMENT, 2, 0)).contains(new Command.EndPool(gone.instance()));
    }

    @Test
    void news_forASegmentThatWasNeverRebuilt_isNone() {
        assertThat(copies().commands(SEGMENT, 1, 0)).isEmpty();
    }

    @Test
    void servedPools_includeOneThatTheSegmentNeverOpened() {
        PoolEntry unopened = TestLog.pool("unopened", "10.8.0.0/24", 8, SEGMENT);
        others.addAll(List.of(sealed, unopened, TestLog.pool("elsewhere", "10.9.0.0/24", 9, 1)));

        assertThat(copies(SEGMENT).servedPools(SEGMENT)).containsExactly(same, gone, before, young, unopened);
    }
}
