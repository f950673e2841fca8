package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.PoolSpecs.pool;
import static io.nexus.statemachine.compat.PoolSpecs.prefix;
import static io.nexus.statemachine.compat.PoolSpecs.withAttribute;

import io.nexus.crdt.Position;
import io.nexus.statemachine.command.CatalogueCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.HoldPolicy;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.IspRules;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.Thresholds;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Makes a newly bootstrapped meta group store each rejection of a command for a pool, a pool group or an ISP. */
final class CatalogueRejections {
    private final CommandScript script;

    CatalogueRejections(CommandScript script) {
        this.script = script;
    }

    void run() {
        PoolEntry pool = create(pool("a", "10.0.0.0/24"));
        newPools();
        poolUpdates(pool);
        groups(pool);
        isps();
        ispFields();
        rebuiltCatalogue();
    }

    /** Needs a cluster of its own, because the level changes other rejections. */
    void exposeGateways() {
        PoolSpec south = PoolSpecs.withGateway(pool("south", "10.0.4.1-10.0.4.9"), "10.0.3.1");
        PoolEntry north = create(pool("north", "10.0.3.1-10.0.3.9"));
        create(south);
        script.accept(new Command.RaiseFeatureLevel(HighestLevels.CLUSTER, List.of("n1", "n2", "n3")));
        reject(PoolSpecs.withGateway(pool("east", "10.0.5.1-10.0.5.9"), "10.0.3.2"));
        create(PoolSpecs.withGateway(pool("east", "10.0.5.1-10.0.5.9"), "10.0.3.20"));
        reject(pool("west", "10.0.3.20-10.0.3.29"));
        rejectUpdate(north, pool("north", "10.0.3.1-10.0.3.20"));
        script.accept(new Command.UpdatePool(north.instance(), north.revision(), pool("north", "10.0.3.1-10.0.3.19")));
    }

    private void newPools() {
        script.reject(new Command.SealPool(1));
        script.reject(new RestoreCommand.RestoreRows(1, 1, 0, 0, List.of(), Restoration.Stage.COMPLETE));
        script.reject(new Command.FindPool("missing"));
        script.reject(new ShrinkPool(99, 0));
        reject(pool("b", "10.0.0.0/16"));
        reject(pool("b", "10.0.0.5-10.0.1.9"));
        reject(differentInEveryField());
        reject(pool("b", "10.1.0.0/24", "default", 16, 600, PoolTerms.DEFAULT));
        PoolSpec spec = pool("b", "10.1.0.0/24");
        reject(spec.after(pool("b", "10.2.0.0/24")));
        reject(spec.shrinkingTo(prefix("10.2.0.0/25")));
        reject(spec.excluding(prefix("10.2.0.1")));
        for (String excluded : List.of("10.2.0.0/30", "10.2.0.1-10.2.0.9")) {
            List<AddressRange> exclusions = List.of(AddressRange.parse(excluded).get());
            reject(new PoolSpecBuilder("b", "default", spec.cidr(), 32, null, exclusions, List.of(), 600, Map.of())
                    .build());
        }
        reject(PoolSpecs.withBlocks(spec, 31));
        reject(PoolSpecs.withBlocks(pool("b", "10.1.0.0/31"), 31));
        script.reject(new Command.CreatePool(spec.withReplicas(1), List.of("n9")));

        Command create = new Command.CreatePool(spec, List.of());
        PoolEntry deleted = create(spec);
        long firstAttempt = script.lastCommandId();
        script.accept(new Command.RemovePool(deleted.instance()));
        script.reject(firstAttempt, create);
    }

    private static PoolSpec differentInEveryField() {
        PoolTerms terms = new PoolTerms(
                AllocPolicy.LRU, HoldPolicy.STRICT, 1, 2, 3, 4, 5, 6, true, new Thresholds(List.of(90), 7));
        AddressRange range = AddressRange.parse("2001:db8::10-2001:db8::20").get();
        Prefix address = range.first();
        Prefix cidr = range.coveringPrefix();
        return new PoolSpecBuilder(
                        "a",
                        "other",
                        cidr,
                        128,
                        address,
                        List.of(AddressRange.of(address)),
                        List.of(address),
                        1,
                        Map.of("site", "north"))
                .terms(terms)
                .origin(cidr)
                .replicas(1)
                .build()
                .withOptions(new PoolOptions(RadiusAttribute.FRAMED_IPV6_ADDRESS, true)
                        .withBlockLength(126)
                        .withSharedRange(range)
                        .withOnRequest(List.of(range)))
                .withRange(PoolRange.of(range, cidr));
    }

    private void poolUpdates(PoolEntry pool) {
        script.reject(new Command.UpdatePool(99, 0, pool("missing", "10.0.0.0/24")));
        rejectUpdate(pool, pool("renamed", "10.0.0.0/24"));
        rejectUpdate(pool, pool("a", "10.0.0.0/24", "other", 32, 600, PoolTerms.DEFAULT));
        rejectUpdate(pool, pool("a", "10.0.0.0/24", "default", 30, 600, PoolTerms.DEFAULT));
        rejectUpdate(pool, pool.spec().withReplicas(1));
        rejectUpdate(pool, pool("a", "10.9.0.0/24"));
        rejectUpdate(pool, pool.spec().shrinkingTo(pool.spec().cidr()));
        PoolEntry range = create(pool("range", "10.3.0.10-10.3.0.20"));
        rejectUpdate(range, pool("range", "10.3.0.15-10.3.0.30"));
        rejectUpdate(range, PoolSpecs.shrinking(range.spec(), "10.3.0.10-10.3.0.20"));
    }

    private void groups(PoolEntry pool) {
        create(pool("vrf", "10.0.0.0/24", "other", 32, 600, PoolTerms.DEFAULT));
        PoolEntry delegated = create(pool("delegated", "2001:db8:1::/48"));
        create(pool("delegated-2", "2001:db8:2::/48"));
        create(withAttribute(pool("link", "2001:db8:3::/48"), RadiusAttribute.FRAMED_IPV6_PREFIX));
        int ipv4 = createGroup("g4", List.of("a"));
        int ipv6 = createGroup("g6", List.of("delegated", "delegated-2"));

        script.reject(new CatalogueCommand.FindGroup("missing"));
        script.reject(new CatalogueCommand.CreateGroup("g4", List.of("range")));
        script.reject(new CatalogueCommand.CreateGroup("a", List.of("range")));
        reject(pool("g4", "10.4.0.0/24"));
        for (List<String> members : List.of(
                List.<String>of(),
                names(GroupEntry.poolsMax(script.plan().featureLevel()) + 1),
                List.of("a", "a"),
                List.of("g4"),
                List.of("missing"),
                List.of("a", "vrf"),
                List.of("a", "link"),
                List.of("delegated", "link"))) {
            script.reject(new CatalogueCommand.CreateGroup("g", members));
        }
        for (RadiusAttribute attribute : RadiusAttribute.values()) {
            if (attribute != RadiusAttribute.DELEGATED_IPV6_PREFIX) {
                rejectUpdate(delegated, withAttribute(delegated.spec(), attribute));
            }
        }
        script.reject(new CatalogueCommand.UpdateGroup(99, -1, List.of("a")));
        script.reject(new CatalogueCommand.UpdateGroup(ipv4, 5, List.of("range")));
        script.reject(new CatalogueCommand.UpdateGroup(ipv4, -1, List.of("link")));
        script.reject(new CatalogueCommand.UpdateGroup(ipv6, -1, List.of("a")));
        script.reject(new CatalogueCommand.BeginRemoval(pool.instance(), 1));
    }

    private void isps() {
        int group = createGroup("used", List.of("range"));
        script.accept(new CatalogueCommand.PutIsp(isp("i", "a.example", List.of("used")), 0));
        script.reject(new CatalogueCommand.RemoveGroup(group));
        script.reject(new CatalogueCommand.FindIsp("missing"));
        script.reject(new CatalogueCommand.RemoveIsp("i", 5));
        script.reject(new CatalogueCommand.PutIsp(isp("missing", "", List.of()), 5));
        reject(isp("j", "", List.of("missing")));
        reject(isp("j", "a.example", List.of()));
    }

    private void ispFields() {
        for (String id : List.of("", "x".repeat(257), "a*b", "a b", "\u2028" + "x".repeat(70))) {
            reject(isp(id, "", List.of()));
        }
        for (String name : List.of("a\nb", "é".repeat(129))) {
            reject(new IspSpec("j", name, "", List.of(), List.of(), Map.of(), LoginPolicy.DEFAULT));
        }
        reject(isp("j", "x".repeat(254), List.of()));
        reject(isp("j", "Upper.example", List.of()));
        reject(isp("j", "", names(IspRules.POOLS_MAX + 1)));
        reject(isp("j", "", List.of("a", "a")));
        for (List<Prefix> dns : List.of(
                Collections.nCopies(PoolRules.DNS_MAX + 1, prefix("192.0.2.1")), List.of(prefix("192.0.2.0/24")))) {
            reject(new IspSpec("j", "", "", List.of(), dns, Map.of(), LoginPolicy.DEFAULT));
        }
        for (Map<String, String> attributes : List.of(
                names(IspRules.ATTRIBUTES_MAX + 1).stream().collect(Collectors.toMap(name -> name, name -> name)),
                Map.of("Filter Id", "basic"),
                Map.of("Filter-Id", "x".repeat(254)),
                Map.of("Filter-Id", ""))) {
            reject(new IspSpec("j", "", "", List.of(), List.of(), attributes, LoginPolicy.DEFAULT));
        }
    }

    /** A recovery is the short way to the limits of single-replica segments and of pool instances. */
    private void rebuiltCatalogue() {
        int lastSegment = script.plan().segmentCount() + ClusterPlan.LONE_MAX;
        rebuild(2, List.of(new PoolEntry(pool("last", "10.5.0.0/24").withReplicas(1), 50, lastSegment)), 51);
        script.reject(new Command.CreatePool(pool("b", "10.6.0.0/24").withReplicas(1), List.of("n2")));
        rebuild(3, List.of(), Integer.MAX_VALUE);
        reject(pool("b", "10.6.0.0/24"));
    }

    private void rebuild(int incarnation, List<PoolEntry> pools, int firstFreeInstance) {
        script.accept(new Command.BeginIncarnation(
                new Incarnation(0, incarnation, 77, Position.start(0, 1, 9), List.of("n1"), true)));
        script.accept(new Command.AdoptPools(pools, firstFreeInstance));
    }

    private PoolEntry create(PoolSpec spec) {
        return ((Outcome.Accepted) script.accept(new Command.CreatePool(spec, List.of()))).pool();
    }

    private int createGroup(String id, List<String> pools) {
        Outcome outcome = script.accept(new CatalogueCommand.CreateGroup(id, pools));
        return ((Outcome.GroupAccepted) outcome).group().instance();
    }

    private void reject(PoolSpec spec) {
        script.reject(new Command.CreatePool(spec, List.of()));
    }

    private void reject(IspSpec spec) {
        script.reject(new CatalogueCommand.PutIsp(spec, -1));
    }

    private void rejectUpdate(PoolEntry pool, PoolSpec spec) {
        script.reject(new Command.UpdatePool(pool.instance(), pool.revision(), spec));
    }

    private static IspSpec isp(String id, String realm, List<String> pools) {
        return new IspSpec(id, "", realm, pools, List.of(), Map.of(), LoginPolicy.DEFAULT);
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "x" + i).toList();
    }
}
