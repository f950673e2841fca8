package io.nexus.server.simulation;

import io.nexus.cluster.error.Problems;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.pool.IspService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Changes the catalogue through the services of any node, one change at a time, and retries each change until it succeeds. A restore
 * undoes the changes since the backup. The operator repeats them in their order, at once or up to a few minutes later.
 */
final class Operator implements ApiObserver {
    static final String ISP = "tenant";
    private static final int RETRY_MILLIS = 2_000;

    /** The call must state the wanted result and not a difference, because it may be repeated. */
    private record Change(String description, Function<SimulatedNode, CompletableFuture<?>> call) {}

    private final Run run;
    private final SimulatedCluster cluster;
    private final RandomStream random;
    private final AddressSource source;
    private final List<Change> changes = new ArrayList<>();

    /** The pools of the group, and the pools and groups of the ISP, as they will be after all changes. */
    private final List<String> members;

    private final List<String> ofIsp = new ArrayList<>();
    private int planned;
    private int completed;
    private int backedUp;
    private boolean isBusy;
    private boolean isPaused;

    /** @param members the pools of the source */
    Operator(Run run, SimulatedCluster cluster, AddressSource source, List<String> members) {
        this.run = run;
        this.cluster = cluster;
        this.random = run.random("changes");
        this.source = source;
        this.members = new ArrayList<>(members);
    }

    /** Makes a change after this time, and keeps {@link #finish} waiting for it. */
    void after(int millis, Runnable change) {
        planned++;
        run.loop().after(millis, null, () -> {
            planned--;
            change.run();
        });
    }

    List<String> members() {
        return List.copyOf(members);
    }

    void setInGroup(String pool, boolean isMember) {
        members.remove(pool);
        if (isMember) {
            members.add(random.between(0, members.size()), pool);
        }
        List<String> wanted = members();
        change(
                "the group has " + wanted,
                node -> node.catalogue.groups().update(source.id, wanted, -1, Idempotency.NONE, node.context()));
    }

    void setInIsp(String poolOrGroup, boolean isMember) {
        ofIsp.remove(poolOrGroup);
        if (isMember) {
            ofIsp.add(poolOrGroup);
        }
        IspService.Request wanted =
                new IspService.Request(ISP, "", "tenant.example", List.copyOf(ofIsp), List.of(), Map.of(), "", "");
        change(
                "the ISP has " + wanted.pools(),
                node -> node.catalogue.isps().put(wanted, null, Idempotency.NONE, node.context()));
    }

    void change(String description, Function<SimulatedNode, CompletableFuture<?>> call) {
        changes.add(new Change(description, call));
        proceed();
    }

    /** Runs the task after the earlier changes, and again whenever the operator repeats those. */
    void then(String description, Runnable task) {
        change(description, node -> {
            task.run();
            return CompletableFuture.completedFuture(true);
        });
    }

    private void proceed() {
        if (isBusy || isPaused || completed == changes.size()) {
            return;
        }
        isBusy = true;
        Change change = changes.get(completed);
        var unused = change.call.apply(random.oneOf(cluster.nodes())).whenComplete((result, thrown) -> {
            String failure =
                    thrown == null ? "" : " fails: " + Problems.of(thrown).message();
            run.trace().log(null, () -> "operator: " + change.description + failure);
            completed += thrown == null ? 1 : 0;
            run.loop().after(thrown == null ? random.between(1, 1_000) : RETRY_MILLIS, null, () -> {
                isBusy = false;
                proceed();
            });
        });
    }

    /** Lets time pass until all changes have reached every node. */
    void finish() {
        for (int seconds = 0; planned > 0 || completed < changes.size(); seconds++) {
            if (seconds > 600) {
                throw new IllegalStateException(run.trace()
                        .describe(
                                "The operator's change keeps failing",
                                null,
                                null,
                                run.loop().now()));
            }
            cluster.run(1_000);
        }
        cluster.run(changes.isEmpty() ? 0 : run.faults().lagMillisMax());
    }

    @Override
    public void backedUp() {
        backedUp = completed;
    }

    @Override
    public void clusterFailed() {
        isPaused = true;
    }

    @Override
    public void catalogueRestored() {
        completed = backedUp;
    }

    @Override
    public void repaired() {
        run.loop().after(random.between(1, random.oneOf(List.of(5_000, 45_000, 150_000))), null, () -> {
            isPaused = false;
            proceed();
        });
    }
}
