package io.nexus.server.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.error.ProblemException;
import io.nexus.crdt.Branches;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.crdt.Step;
import io.nexus.server.access.TestAccess;
import io.nexus.server.service.ReadConsistency;
import io.nexus.server.service.TestLog;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.read.LookupResult;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.Arrays;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Two pools in two segments, known to all nodes of the lab. */
public abstract class LookupFixture {
    public static final PoolEntry V4 = TestLog.pool("v4", "100.64.0.0/24", 1, 1);
    public static final PoolEntry V6 = TestLog.pool("v6", "2001:db8::/40", 2, 2);

    public final LookupLab lab = new LookupLab();
    public final LookupLab.Node a = lab.node("a");
    final LookupLab.Node b = lab.node("b");
    public final LookupLab.Node c = lab.node("c");
    public final TestLog one = new TestLog(1, a.store, a.listener);
    public final TestLog two = new TestLog(2, b.store, b.listener);
    public final TestLog meta = new TestLog(0, a.store, a.listener);

    /** A test that calls a service replaces this with the directory and resolver of its node. */
    public CallContextFactory contexts = TestAccess.withoutPools();

    @BeforeEach
    void openPools() {
        Step v4 = one.open(V4);
        b.copy(v4);
        c.copy(v4);
        Step v6 = two.open(V6);
        a.copy(v6);
        c.copy(v6);
        for (PoolEntry pool : new PoolEntry[] {V4, V6}) {
            Step entered = meta.enter(pool);
            b.copy(entered);
            c.copy(entered);
        }
    }

    @AfterEach
    void closeLab() throws InterruptedException {
        lab.close();
    }

    /** For what cannot be answered: it is tried until then. */
    public CallContext inHalfASecond() {
        return contexts.create(Scope.ALL, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(500));
    }

    public CallContext soon() {
        return contexts.create(Scope.ALL, System.nanoTime() + TimeUnit.SECONDS.toNanos(20));
    }

    LookupResult bySubscriber(LookupLab.Node node, String subscriber, String pool, ReadConsistency demand) {
        return join(node.lookups.bySubscriber(subscriber, pool, demand, soon()));
    }

    LookupResult byAddress(LookupLab.Node node, io.nexus.statemachine.model.Prefix address, ReadConsistency demand) {
        return join(node.lookups.byAddress("default", address, demand, soon()));
    }

    public static <T> T join(CompletableFuture<T> answer) {
        return answer.orTimeout(60, TimeUnit.SECONDS).join();
    }

    public static AbstractThrowableAssert<?, ? extends Throwable> assertProblem(
            CompletableFuture<?> answer, Reason reason) {
        return assertThatThrownBy(() -> {
                    try {
                        join(answer);
                    } catch (CompletionException e) {
                        throw e.getCause() == null ? e : e.getCause();
                    }
                })
                .isInstanceOf(ProblemException.class)
                .satisfies(e ->
                        assertThat(((ProblemException) e).problem().reason()).isEqualTo(reason));
    }

    /** The segment as a survivor has it after a rebuild: a new incarnation that kept the history up to the seq. */
    public static void rebuild(LookupLab.Node node, long keptSeq) {
        SegmentStore store = node.store.segment(1);
        Position old = Objects.requireNonNull(store.position());
        TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        store.scan(new byte[0], (key, value) -> rows.put(key.clone(), value.clone()));
        Branches branches = Branches.NONE.with(new Branches.Branch(2, 77, keptSeq));
        rows.put(RowKeys.branches(), BranchesRow.encode(branches));
        Digest digest = rows.entrySet().stream()
                .map(row -> Digest.of(row.getKey(), row.getValue()))
                .reduce(Digest.ZERO, Digest::plus);
        try (SegmentStore.Install install = store.install()) {
            rows.forEach(install::put);
            install.finish(new Position(
                    1, 2, 77, keptSeq + 1, old.term(), old.index() + 1, old.clockMillis(), digest, old.live()));
        }
        node.listener.onInstalled(1);
    }
}
