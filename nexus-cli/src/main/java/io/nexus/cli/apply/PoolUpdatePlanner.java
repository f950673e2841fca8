package io.nexus.cli.apply;

import io.nexus.api.v1.Group;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.apply.Change.Action;
import io.nexus.cli.apply.Change.Difference;
import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.apply.DesiredConfig.Defined;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.check.ConfigurationProblem;
import io.nexus.server.service.check.RouteChecks;
import io.nexus.server.service.pool.PoolSpecMapper;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.UnitRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the update of one pool, and stops at a change that could harm a subscriber or delete a record. */
final class PoolUpdatePlanner {
    private static final Set<String> IMMUTABLE_FIELDS = Set.of("space", "prefix_length", "replicas");
    private static final Set<String> ADDRESS_FIELDS = Set.of("cidr", "range", "gateway", "exclusions", "on_request");

    private final Plan plan;
    private final DesiredConfig desired;
    private final RunningConfig running;
    private final boolean acceptsRisk;
    private final RunningPool current;
    private final PoolSpec before;
    private final PoolSpec after;
    private final Definition source;
    private final Subject subject;
    private final Set<String> fields = new LinkedHashSet<>();

    PoolUpdatePlanner(
            Plan plan, DesiredConfig desired, RunningConfig running, Defined<PoolSpec> pool, boolean acceptsRisk) {
        this.plan = plan;
        this.desired = desired;
        this.running = running;
        this.acceptsRisk = acceptsRisk;
        this.current = running.pool(pool.value().id());
        this.before = current.settled();
        this.after = pool.value();
        this.source = pool.source();
        this.subject = Subject.of(ObjectKind.POOL, after.id());
    }

    void plan() {
        io.nexus.api.v1.PoolSpec.Builder spec = PoolSpecMapper.message(after).toBuilder();
        before.metadata().forEach((key, value) -> {
            if (RunningPool.isImportNote(key) && !spec.containsMetadata(key)) {
                spec.putMetadata(key, value);
            }
        });
        List<Difference> differences = Difference.between(
                ObjectKind.POOL.values(PoolSpecMapper.message(before)), ObjectKind.POOL.values(spec.build()));
        differences.forEach(difference -> fields.add(difference.field()));
        if (!fields.isEmpty()) {
            check();
        }
        UpdatePoolRequest request = request(spec.build());
        plan.add(new Change(
                subject,
                Action.UPDATE,
                differences,
                source,
                client -> client.updatePool(request)
                        .thenApply(stored ->
                                PoolSpecMapper.message(RunningPool.of(stored).settled()))));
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
            stopAtReplacement(immutable.get(0), "The " + String.join(" and ", immutable) + " of a pool cannot change.");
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
                    after.addressesField(), "A pool can only grow around its addresses, or shrink to a part of them.");
        } else {
            checkShrink();
            checkGrowthAfterLostWrites();
            checkWithheldAddresses();
            checkFormerGateway();
            checkNewGateway();
        }
        checkHistory();
        checkBlocks();
        checkRadiusAttribute();
    }

    private void stopAtReplacement(String field, String reason) {
        String advice = reason
                + " Keep this pool as it is, describe the new one under another id, and put both into one group ("
                + PoolRemovalAdvice.PAGE + ").";
        if (!before.terms().draining() && new PoolRemovalAdvice(desired, running).canDrain(List.of(before.id()))) {
            stop(
                    field,
                    advice + " Another pool of its group can already take the logins, so you can drain this one now:",
                    PoolRemovalAdvice.drain(before.id()));
        } else {
            stop(field, advice);
        }
    }

    private void checkShrink() {
        if (!after.addresses().contains(before.addresses())) {
            Remedy command = resize(after);
            if (fields.contains("gateway")) {
                command.option("--gateway", PoolSpecMapper.message(after).getGateway());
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

    private void checkGrowthAfterLostWrites() {
        if (!before.addresses().contains(after.addresses()) && current.status().hasLearning() && !acceptsRisk) {
            stop(
                    after.addressesField(),
                    "The pool may have lost writes, as after a restore. If it had the added addresses before, sessions may still use"
                            + " them, so it must wait for their BNGs. If they have never been in use, or after the following command,"
                            + " repeat this one with --accept-risk:",
                    PoolPlanner.learnCommand(after));
        }
    }

    /**
     * A router or a static device may use such an address. The file may simply be older than the entry, because an engineer, an
     * import and a change of the gateway all add entries. A shrink comes first, because it ends the entries outside the pool.
     */
    private void checkWithheldAddresses() {
        if (!after.addresses().contains(before.addresses())) {
            return;
        }
        AddressPlan addresses = AddressPlan.of(after);
        List<UnitRange> neverChosen = new ArrayList<>(addresses.withheld());
        after.options().onRequest().forEach(range -> neverChosen.addAll(addresses.units(range)));
        List<UnitRange> merged = AddressPlan.merged(neverChosen);
        List<String> freed = Stream.concat(before.exclusions().stream(), before.options().onRequest().stream())
                .filter(range -> !addresses.units(range.intersection(before.addresses())).stream()
                        .allMatch(units -> merged.stream()
                                .anyMatch(kept -> kept.first() <= units.first() && units.last() <= kept.last())))
                .map(AddressRange::toString)
                .toList();
        if (!freed.isEmpty() && !exposesOtherGateway()) {
            stop(
                    fields.contains("exclusions") ? "exclusions" : "on_request",
                    "Any subscriber could get addresses that exclusions or on_request now withhold ("
                            + String.join(", ", freed)
                            + "). If a router or a customer uses them, add them to the file. Otherwise:",
                    update().option("--exclude", insidePresentPool(after.exclusions()))
                            .option(
                                    "--on-request",
                                    insidePresentPool(after.options().onRequest())));
        }
    }

    /** The cluster would refuse a command that removes this exclusion, so {@link ConfigurationPlanner} gives the advice. */
    private boolean exposesOtherGateway() {
        return new ClusterConfiguration(running)
                .with(desired).harms().stream()
                        .anyMatch(harm -> harm.kind() == ConfigurationProblem.Kind.POOL_GATEWAY_EXPOSED
                                && harm.subject().equals(after.id()));
    }

    private String insidePresentPool(List<AddressRange> ranges) {
        return ranges.stream()
                .filter(before.addresses()::overlaps)
                .map(range -> range.intersection(before.addresses()).toString())
                .collect(Collectors.joining(","));
    }

    private void checkFormerGateway() {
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
                            + " Add it to the exclusions in the file, and keep it there until no BNG uses it.");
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
                            Remedy.nexus("explain").operand(gateway.address()).space(after.space())));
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
            if (group.getPoolsCount() <= 1 || !group.getPoolsList().contains(after.id())) {
                continue;
            }
            String reason = "The pools of group " + group.getId()
                    + " must agree on the RADIUS attribute at every moment, so the group"
                    + " can have only one pool during the change. ";
            if (desired.groups.containsKey(group.getId())) {
                stop(
                        "radius_attribute",
                        reason
                                + "A BNG whose key has the others only through the group cannot renew their leases meanwhile. So run"
                                + " this command and apply the file at once, which completes the group again:",
                        Remedy.nexus("group update").operand(group.getId()).operand(poolThatTakesLogins(group)));
            } else {
                stop(
                        "radius_attribute",
                        reason + "Add the group to the file first, so that it is completed again afterwards.");
            }
        }
    }

    /** Returns the first pool if none takes logins, because the group then has no logins to lose. */
    private String poolThatTakesLogins(Group group) {
        ClusterConfiguration configuration = new ClusterConfiguration(running);
        return group.getPoolsList().stream()
                .filter(id -> RouteChecks.takesLogins(running.pool(id).settled(), configuration))
                .findFirst()
                .orElse(group.getPools(0));
    }

    private Remedy update() {
        return Remedy.nexus("pool update").operand(after.id());
    }

    private void stop(String field, String reason, Remedy... commands) {
        plan.stopAt(subject, source.position(field), reason, commands);
    }
}
