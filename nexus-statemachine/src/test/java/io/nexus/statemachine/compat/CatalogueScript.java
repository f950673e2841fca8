package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RecordBackup;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolSpec;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Bootstraps a meta group at the highest feature level, and uses the catalogue features that depend on the level. */
final class CatalogueScript {
    private final CommandScript script;

    CatalogueScript(CommandScript script) {
        this.script = script;
    }

    /** A cluster that starts with five voters records that number. */
    void bootstrap(int voters, int featureLevel) {
        List<String> ids =
                IntStream.rangeClosed(1, voters).mapToObj(i -> "n" + i).toList();
        List<NodeEntry> nodes = ids.stream().map(CatalogueWorkload::node).toList();
        script.accept(new Command.FoundCluster(new ClusterPlan(
                1, "c1", nodes, 1, 42, FeatureLevel.formatVersion(featureLevel), 150, List.of(ids, ids))));
    }

    void run() {
        bootstrap(5, HighestLevels.CLUSTER);
        pools("shared", "10.1.0.", PoolOptions::withSharedRange);
        pools("on-request", "10.2.0.", (options, range) -> options.withOnRequest(List.of(range)));
        takeover();
        backups();
        largeGroup();
    }

    private void pools(String id, String network, BiFunction<PoolOptions, AddressRange, PoolOptions> option) {
        PoolSpec plain = PoolSpecs.pool(id, network + "0/24");
        Function<String, PoolSpec> with = range -> plain.withOptions(
                option.apply(plain.options(), AddressRange.parse(range).get()));
        Command create = new Command.CreatePool(with.apply(network + "128/25"), List.of());
        PoolEntry pool = ((Outcome.Accepted) script.accept(new DedupCommand.Once(create, 7))).pool();
        script.accept(create);
        script.reject(new Command.CreatePool(plain, List.of()));
        script.accept(new Command.UpdatePool(pool.instance(), 0, with.apply(network + "64/26")));
        script.accept(new Command.UpdatePool(pool.instance(), 1, plain));
        script.apply(new DedupCommand.Once(new Command.UpdatePool(pool.instance(), 2, with.apply("10.9.0.0/25")), 7));
        script.accept(new Command.RemovePool(pool.instance()));
        script.accept(new RestoreCommand.PlacePool(3, pool, false, List.of()));
    }

    private void takeover() {
        IspSpec plain = new IspSpec("i", "", "", List.of(), List.of(), Map.of(), LoginPolicy.DEFAULT);
        IspSpec takeover = plain.withLoginPolicy(new LoginPolicy(false, true, true));
        script.accept(new RestoreCommand.RestoreIsp(new IspEntry(takeover, 1)));
        for (int kept = 0; kept < 4; kept++) {
            for (List<IspSpec> order : List.of(List.of(plain, takeover), List.of(takeover, plain))) {
                script.accept(new CatalogueCommand.PutIsp(order.get(0), -1));
                script.accept(new CatalogueCommand.MergeIsp(
                        new CatalogueCommand.PutIsp(order.get(1), -1), kept < 2, kept % 2 == 0));
            }
        }
    }

    private void backups() {
        long timeSeconds = script.nowMillis() / 1_000;
        for (long alertAfterSeconds : List.of(RecordBackup.UNCHANGED, 3_600L, RecordBackup.UNCHANGED, 0L)) {
            script.accept(new RecordBackup(timeSeconds--, alertAfterSeconds));
        }
        script.accept(new DedupCommand.Retry(new RecordBackup(timeSeconds, 1), 100, 100));
    }

    /** The cluster's level limits the size of a group, so no {@link CommandForm} shows this feature. */
    private void largeGroup() {
        int limit = GroupEntry.poolsMax(HighestLevels.CLUSTER);
        List<String> ids =
                IntStream.rangeClosed(0, limit).mapToObj(i -> "p" + i).toList();
        script.acceptMany(
                limit,
                i -> new Command.CreatePool(
                        PoolSpecs.pool(ids.get(i), "100." + i / 256 + "." + i % 256 + ".0/24"), List.of()));
        Outcome created =
                script.accept(new CatalogueCommand.CreateGroup("g", ids.subList(0, GroupEntry.POOLS_MAX + 1)));
        GroupEntry group = ((Outcome.GroupAccepted) created).group();
        script.accept(new CatalogueCommand.UpdateGroup(group.instance(), -1, ids.subList(0, limit)));
        script.reject(new CatalogueCommand.UpdateGroup(group.instance(), -1, ids));
        script.accept(new CatalogueCommand.RemoveGroup(group.instance()));
        script.accept(new RestoreCommand.RestoreGroup(group));
    }
}
