package io.nexus.cli.apply;

import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.Isp;
import io.nexus.server.mapping.CatalogueMapper;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.pool.IspService;
import io.nexus.server.service.pool.PoolRequestValidator;
import io.nexus.statemachine.catalogue.TrialCatalogue;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.PoolSpec;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The objects of the files, each valid by itself and spelled as the cluster would store it. The maps are in the files' order. */
public final class DesiredConfig {
    /** A validated object and its place in a file. */
    record Defined<T>(T value, Definition source) {}

    final ConfigFiles files;
    final Map<String, Defined<PoolSpec>> pools = new LinkedHashMap<>();
    final Map<String, Defined<List<String>>> groups = new LinkedHashMap<>();
    final Map<String, Defined<IspSpec>> isps = new LinkedHashMap<>();

    /** Throws a {@code CommandException} with one line for each error. It needs no cluster. */
    public DesiredConfig(ConfigFiles files) {
        this.files = files;
        Map<String, Definition> poolAndGroupIds = new HashMap<>();
        for (Definition source : files.of(ObjectKind.POOL)) {
            var pool = (io.nexus.api.v1.PoolSpec) source.message();
            source.validated(() -> PoolRequestValidator.spec(pool))
                    .filter(spec -> isFirst(spec.id(), source, poolAndGroupIds))
                    .ifPresent(spec -> pools.put(spec.id(), new Defined<>(spec, source)));
            Defined<PoolSpec> valid = pools.get(pool.getId());
            if (valid != null
                    && valid.source == source
                    && source.states("prefix_length")
                    && pool.getPrefixLength() != valid.value.unitLength()) {
                source.error("prefix_length", "this pool gives out single addresses; remove the field");
            }
            if (source.states(Definition.NODE) && pool.getReplicas() != 1) {
                source.error(Definition.NODE, "only a pool with \"replicas: 1\" has a node");
            }
        }
        for (Definition source : files.of(ObjectKind.GROUP)) {
            var group = (CreateGroupRequest) source.message();
            source.validated(() -> RequestValidator.pool("id", group.getId()))
                    .filter(id -> isFirst(id, source, poolAndGroupIds))
                    .ifPresent(id -> groups.put(id, new Defined<>(group.getPoolsList(), source)));
        }
        Map<String, Definition> ispIds = new HashMap<>();
        for (Definition source : files.of(ObjectKind.ISP)) {
            source.validated(() -> IspService.spec(CatalogueMapper.request((Isp) source.message())))
                    .filter(spec -> isFirst(spec.id(), source, ispIds))
                    .ifPresent(spec -> isps.put(spec.id(), new Defined<>(spec, source)));
        }
        files.requireNoErrors();
    }

    private static boolean isFirst(String id, Definition source, Map<String, Definition> seen) {
        Definition earlier = seen.putIfAbsent(id, source);
        if (earlier != null) {
            source.error("id", "the id " + id + " is already used at " + earlier.position("id"));
        }
        return earlier == null;
    }

    /**
     * Checks the catalogue that would result: pools must not overlap, references must exist, and so on. The objects that stay as they are
     * enter it first, so that a conflict is reported at the line that the user has changed.
     */
    void checkAgainst(RunningConfig running) {
        TrialCatalogue trial = new TrialCatalogue();
        running.pools.forEach((id, pool) -> {
            if (!pools.containsKey(id)) {
                trial.addPool(pool.owned());
            }
        });
        unchangedFirst(
                        pools,
                        (id, spec) -> running.pools.containsKey(id)
                                && running.pool(id).settled().addresses().equals(spec.addresses()))
                .forEach((id, pool) -> {
                    requireOtherId(running.groups.containsKey(id), "pool group", pool.source);
                    report(
                            trial.addPool(pool.value),
                            pool.source,
                            () -> renameAdvice(
                                    id,
                                    pools,
                                    running.pools,
                                    old -> old.owned().space().equals(pool.value.space())
                                            && old.settled().addresses().equals(pool.value.addresses())));
                });
        files.requireNoErrors();
        running.groups.forEach((id, group) -> {
            if (!groups.containsKey(id)) {
                trial.addGroup(id, group.getPoolsList());
            }
        });
        groups.forEach((id, group) -> {
            if (requireOtherId(running.pools.containsKey(id), "pool", group.source)) {
                report(
                        trial.addGroup(id, group.value),
                        group.source,
                        () -> renameAdvice(
                                id,
                                groups,
                                running.groups,
                                old -> old.getPoolsList().equals(group.value)));
            }
        });
        files.requireNoErrors();
        running.isps.forEach((id, isp) -> {
            if (!isps.containsKey(id)) {
                trial.addIsp(IspService.spec(CatalogueMapper.request(isp)));
            }
        });
        unchangedFirst(
                        isps,
                        (id, spec) -> running.isps.containsKey(id)
                                && running.isps.get(id).getRealm().equals(spec.realm()))
                .forEach((id, isp) -> report(
                        trial.addIsp(isp.value),
                        isp.source,
                        () -> renameAdvice(
                                id,
                                isps,
                                running.isps,
                                old -> !old.getRealm().isEmpty()
                                        && old.getRealm().equals(isp.value.realm()))));
        files.requireNoErrors();
    }

    private static <T> Map<String, Defined<T>> unchangedFirst(
            Map<String, Defined<T>> objects, BiPredicate<String, T> isUnchanged) {
        Map<String, Defined<T>> ordered = new LinkedHashMap<>(objects);
        ordered.entrySet().removeIf(entry -> !isUnchanged.test(entry.getKey(), entry.getValue().value));
        ordered.putAll(objects);
        return ordered;
    }

    private static boolean requireOtherId(boolean isTaken, String owner, Definition source) {
        if (isTaken) {
            source.error(
                    "id", "the cluster has a " + owner + " with this id, and pools and pool groups share their ids");
        }
        return !isTaken;
    }

    private static void report(@Nullable Rejected rejection, Definition source, Supplier<String> advice) {
        if (rejection != null) {
            source.error(rejection.field(), rejection.detail() + advice.get());
        }
    }

    /** A new object that collides with one that the files lack has probably been renamed. Otherwise this returns an empty text. */
    private static <T> String renameAdvice(
            String id, Map<String, ?> defined, Map<String, T> existing, Predicate<T> collides) {
        return existing.entrySet().stream()
                .filter(old -> !existing.containsKey(id)
                        && !defined.containsKey(old.getKey())
                        && collides.test(old.getValue()))
                .findFirst()
                .map(old -> " If you meant to rename " + old.getKey()
                        + ", keep its id in the file, because an id cannot change.")
                .orElse("");
    }
}
