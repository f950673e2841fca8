package io.nexus.cli.apply;

import io.nexus.api.common.Remedy;
import io.nexus.api.mapping.PoolMapper;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.apply.Change.Difference;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.apply.DesiredConfig.Defined;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Plans the creation and the updates of pools, and stops at those that could harm a subscriber or a record. */
final class PoolPlanner {
    private static final Set<String> IMMUTABLE_FIELDS = Set.of("space", "prefix_length", "replicas");
    private static final Set<String> ADDRESS_FIELDS = Set.of("cidr", "range", "gateway", "exclusions", "on_request");

    private final Plan plan;
    private final RunningConfig running;
    /** A pool that guards against lost writes, or null if new pools need no care. */
    private final @Nullable String learningPoolId;

    PoolPlanner(Plan plan, RunningConfig running, boolean poolsAreNew) {
        this.plan = plan;
        this.running = running;
        this.learningPoolId = running.pools.values().stream()
                .filter(pool -> !poolsAreNew && pool.status().hasLearning())
                .map(pool -> pool.owned().id())
                .findFirst()
                .orElse(null);
    }

    void plan(Map<String, Defined<PoolSpec>> pools) {
        pools.forEach((id, pool) -> {
            if (running.pools.containsKey(id)) {
                new Update(running.pool(id), pool.value(), pool.source()).plan();
            } else {
                planCreation(pool.value(), pool.source());
            }
        });
        plan.listMissing(ObjectKind.POOL, running.pools.keySet(), pools.keySet());
    }

    private void planCreation(PoolSpec pool, Definition source) {
        Subject subject = Subject.of(ObjectKind.POOL, pool.id());
        CreatePoolRequest request = CreatePoolRequest.newBuilder()
                .setSpec(PoolMapper.spec(pool))
                .setNode(source.nodeName())
                .build();
        plan.add(new Change(
                subject,
                true,
                Difference.between(Map.of(), ConfigExport.statedValues(pool)),
                source,
                client -> client.createPool(request).thenApply(Pool::getSpec)));
        if (learningPoolId != null) {
            plan.stopAt(
                    subject,
                    source.position("id"),
                    "Pool " + learningPoolId
                            + " guards against lost writes, so a restore may have lost this pool, and sessions may"
                            + " still use its addresses. If it has never been in use, add --pools-are-new. Otherwise make it learn before"
                            + " any login reaches it (docs/operations/learning.md#a-pool-that-you-create-again):",
                    createCommand(request),
                    Remedy.nexus("pool learn").operand(pool.id()));
        }
    }

    /** Has the settings that cannot change later, and those that decide which addresses the pool gives out and for how long. */
    private static Remedy createCommand(CreatePoolRequest request) {
        io.nexus.api.v1.PoolSpec pool = request.getSpec();
        Remedy command = Remedy.nexus("pool create").operand(pool.getId()).space(pool.getSpace());
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("--cidr", pool.getCidr());
        options.put("--range", pool.getRange());
        options.put("--prefix-length", pool.getCidr().contains(":") ? pool.getPrefixLength() : 0);
        options.put("--gateway", pool.getGateway());
        options.put("--exclude", String.join(",", pool.getExclusionsList()));
        options.put("--on-request", String.join(",", pool.getOnRequestList()));
        options.put("--ttl", pool.getDefaultTtlSeconds());
        options.put("--replicas", pool.getReplicas());
        options.put("--node", request.getNode());
        options.values().removeIf(value -> value.toString().matches("0?"));
        options.forEach(command::option);
        return pool.getAllAddresses() ? command.option("--all-addresses") : command;
    }

    /** The comparison of one existing pool with its definition. */
    private final class Update {
        private final RunningPool current;
        private final PoolSpec before;
        private final PoolSpec after;
        private final Definition source;
        private final Subject subject;
        private final Set<String> fields = new LinkedHashSet<>();

        Update(RunningPool current, PoolSpec after, Definition source) {
            this.current = current;
            this.before = current.settled();
            this.after = after;
            this.source = source;
            this.subject = Subject.of(ObjectKind.POOL, after.id());
        }

        void plan() {
            io.nexus.api.v1.PoolSpec.Builder spec = PoolMapper.spec(after).toBuilder();
            before.metadata().forEach((key, value) -> {
                if (RunningPool.isImportNote(key) && !spec.containsMetadata(key)) {
                    spec.putMetadata(key, value);
                }
            });
            List<Difference> differences = Difference.between(
                    ObjectKind.POOL.values(PoolMapper.spec(before)), ObjectKind.POOL.values(spec.build()));
            differences.forEach(difference -> fields.add(difference.field()));
            if (!fields.isEmpty()) {
                check();
            }
            UpdatePoolRequest request = request(spec.build());
            plan.add(new Change(
                    subject,
                    false,
                    differences,
                    source,
                    client -> client.updatePool(request)
                            .thenApply(stored ->
                                    PoolMapper.spec(RunningPool.of(stored).settled()))));
            String node = source.nodeName();
            if (!node.isEmpty()
                    && !node.equals(current.status().getNode())
                    && !node.equals(current.status().getOwner())) {
                plan.warnings.add(source.position(Definition.NODE) + " pool " + after.id() + " is on node "
                        + current.status().getNode()
                        + " and stays there, because the field node only places a new pool.");
            }
        }

        private UpdatePoolRequest request(io.nexus.api.v1.PoolSpec spec) {
            Set<String> sent = new LinkedHashSet<>(fields);
            if (!Collections.disjoint(fields, List.of("cidr", "range", "gateway", "all_addresses"))) {
                // Without these, the node would choose the subnet and exclude the former gateway, unlike the file.
                sent.addAll(current.status().hasShrinking() ? List.of() : List.of("cidr", "range", "exclusions"));
            }
            UpdatePoolRequest.Builder request =
                    UpdatePoolRequest.newBuilder().setSpec(spec).addAllFields(sent);
            return (current.status().hasRevision()
                            ? request.setIfRevision(current.status().getRevision())
                            : request)
                    .build();
        }

        private void check() {
            List<String> immutable =
                    fields.stream().filter(IMMUTABLE_FIELDS::contains).toList();
            if (!immutable.isEmpty()) {
                stopAtReplacement(
                        immutable.get(0), "The " + String.join(" and ", immutable) + " of a pool cannot change.");
            } else if (current.status().hasShrinking() && !Collections.disjoint(fields, ADDRESS_FIELDS)) {
                stop(
                        after.addressesField(),
                        "The pool is shrinking to " + before.addressesText()
                                + ". Until that ends, the file must have the addresses,"
                                + " gateway and exclusions that `nexus export --format config` shows. To cancel the shrink:",
                        resize(current.owned()));
            } else if (!after.addresses().contains(before.addresses())
                    && !before.addresses().contains(after.addresses())) {
                stopAtReplacement(
                        after.addressesField(),
                        "A pool can only grow around its addresses, or shrink to a part of them.");
            } else {
                checkShrink();
                checkWithheldAddresses();
                checkNewGateway();
            }
            checkHistory();
            checkBlocks();
            checkRadiusAttribute();
        }

        private void stopAtReplacement(String field, String reason) {
            stop(
                    field,
                    reason
                            + " Describe the new pool under another id. Then drain this one, and delete it when it is empty:",
                    update().option("--drain"));
        }

        private void checkShrink() {
            if (!after.addresses().contains(before.addresses())) {
                Remedy command = resize(after);
                if (fields.contains("gateway")) {
                    command.option("--gateway", PoolMapper.spec(after).getGateway());
                }
                stop(
                        after.addressesField(),
                        "The pool would shrink, which removes the reservations outside " + after.addressesText()
                                + " and lasts until the leases there have ended. To begin the shrink:",
                        command);
            }
        }

        /** On a range pool, {@code --cidr} would change only the subnet around the range. */
        private Remedy resize(PoolSpec target) {
            return target.range() == null && before.range() == null
                    ? update().option("--cidr", target.cidr())
                    : update().option("--range", target.addresses().firstToLast());
        }

        /** A router or a static device may use such an address, so only an explicit statement can give it to subscribers. */
        private void checkWithheldAddresses() {
            for (String field : List.of("exclusions", "on_request")) {
                if (fields.contains(field) && !source.states(field)) {
                    stop(
                            field,
                            "The file omits " + field
                                    + ", so subscribers would get addresses that the pool now withholds. List them"
                                    + " in the file, or write \"" + field + ": []\" if nothing uses them.");
                }
            }
            Prefix gateway = before.assumedGateway();
            boolean dropsImpliedGateway =
                    before.gateway() == null && after.options().allAddresses();
            if (gateway != null
                    && !dropsImpliedGateway
                    && !gateway.equals(after.assumedGateway())
                    && after.addresses().overlaps(gateway)
                    && after.exclusions().stream().noneMatch(range -> range.overlaps(gateway))) {
                stop(
                        "gateway",
                        "A subscriber could get " + gateway.address()
                                + ", which running BNGs still use as their default gateway."
                                + " Add it to the exclusions in the file, and remove it in a later run when no BNG uses it.");
            }
        }

        private void checkNewGateway() {
            Prefix gateway = after.assumedGateway();
            if (gateway != null && !gateway.equals(before.assumedGateway())) {
                running.holders(List.of(new ImportRow.Unit(after.id(), gateway)))
                        .values()
                        .forEach(held -> stop(
                                "gateway",
                                "Subscriber " + held.getSubscriberId() + " has the new default gateway "
                                        + gateway.address()
                                        + ". Choose another gateway, or wait until that allocation has ended:",
                                Remedy.nexus("explain")
                                        .operand(gateway.address())
                                        .space(after.space())));
            }
        }

        private void checkHistory() {
            long seconds = after.terms().historySeconds();
            if (seconds < before.terms().historySeconds()) {
                stop(
                        "history_seconds",
                        "A shorter retention deletes records of who had an address. If no law requires them:",
                        update().option("--history", seconds));
            }
        }

        private void checkBlocks() {
            if (fields.contains("block_length") && current.status().getBoundBlocks() > 0) {
                stop(
                        "block_length",
                        "BNGs announce blocks of the present length. Read docs/guides/blocks.md, and release the blocks first:",
                        Remedy.nexus("block release").option("--all").option("--pool", after.id()));
            }
        }

        private void checkRadiusAttribute() {
            if (RadiusAttribute.of(before) == RadiusAttribute.of(after)) {
                return;
            }
            for (Group group : running.groups.values()) {
                if (group.getPoolsCount() > 1 && group.getPoolsList().contains(after.id())) {
                    stop(
                            "radius_attribute",
                            "The pools of group " + group.getId()
                                    + " must agree on the RADIUS attribute at every moment. Leave only"
                                    + " one pool in the group; the next run changes the pools and completes the group again:",
                            Remedy.nexus("group update").operand(group.getId()).operand(group.getPools(0)));
                }
            }
        }

        private Remedy update() {
            return Remedy.nexus("pool update").operand(after.id());
        }

        private void stop(String field, String reason, Remedy... commands) {
            plan.stopAt(subject, source.position(field), reason, commands);
        }
    }
}
