package io.nexus.server.service.check;

import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.check.ConfigurationProblem.Kind;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.RadiusAttribute;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the problems of one {@link LoginRoute}. Like a login, it uses only the first pool or pool group for each attribute. Pure. */
public final class RouteChecks {
    private static final String NEW_GROUP = "NEW_GROUP";

    private final LoginRoute route;
    private final PoolConfiguration configuration;
    private final Map<RadiusAttribute, List<Source>> sources = new EnumMap<>(RadiusAttribute.class);
    private final List<String> missingIds = new ArrayList<>();

    /** A pool or pool group of the route. */
    private record Source(String id, boolean isGroup, List<PoolSpec> pools) {

        String description() {
            return (isGroup ? "group " : "pool ") + id;
        }

        boolean isDraining() {
            return pools.stream().allMatch(pool -> pool.terms().draining());
        }
    }

    public RouteChecks(LoginRoute route, PoolConfiguration configuration) {
        this.route = route;
        this.configuration = configuration;
        for (String id : route.hasLogins() ? route.poolIds() : List.<String>of()) {
            List<PoolSpec> pools = configuration.members(id).stream()
                    .map(configuration::pool)
                    .filter(Objects::nonNull)
                    .toList();
            if (pools.isEmpty()) {
                missingIds.add(id);
            } else {
                sources.computeIfAbsent(RadiusAttribute.of(pools.get(0)), first -> new ArrayList<>())
                        .add(new Source(id, configuration.group(id) != null, pools));
            }
        }
    }

    public Stream<ConfigurationProblem> problems() {
        return Stream.concat(stop().stream(), sources.keySet().stream().flatMap(this::unusedSources));
    }

    /** Returns why the route's logins get no address, whatever the utilization of its pools. */
    Optional<ConfigurationProblem> stop() {
        if (!missingIds.isEmpty()) {
            return stopped(
                    "are refused, because " + missingIds.get(0) + " does not exist",
                    "Create that pool or pool group, or name another one in the clients file.",
                    List.of());
        }
        return sources.keySet().stream()
                .filter(attribute -> first(attribute).isDraining())
                .findFirst()
                .flatMap(attribute -> stopped(
                        "get no " + attribute.text() + ", because " + (first(attribute).isGroup ? "every pool of " : "")
                                + first(attribute).description() + " is draining",
                        "A pool may drain only while another pool of its pool group takes the logins"
                                + " (docs/daily/renumber-pool.md).",
                        List.of(Remedy.nexus("pool update")
                                .operand(first(attribute).pools.get(0).id())
                                .option("--no-drain"))));
    }

    /**
     * Returns why logins that this route serves would get no address after a change. The loss of an IPv6 pool stops no login
     * while another pool remains, because a session comes up without that attribute.
     */
    Optional<ConfigurationProblem> stopBy(RouteChecks after) {
        if (stop().isPresent()) {
            return Optional.empty(); // a change must be able to repair the route in several steps
        }
        if (after.stop().isPresent()) {
            return after.stop();
        }
        boolean losesAll = after.sources.isEmpty() || !after.route.realm().equals(route.realm());
        for (RadiusAttribute attribute : sources.keySet()) {
            if (losesAll || !after.sources.containsKey(attribute)) {
                if ((losesAll || attribute == RadiusAttribute.FRAMED_IP_ADDRESS) && isInUse(first(attribute))) {
                    return stopped(
                            "get no " + attribute.text() + ", because they no longer reach "
                                    + first(attribute).description() + ", which has allocations",
                            "Move the subscribers to another pool or realm first.",
                            List.of());
                }
            } else if (hasRoom(attribute) && !after.hasRoom(attribute)) {
                return after.stopped(
                        "get no " + attribute.text() + ", because no address of "
                                + after.first(attribute).description() + " is left for them",
                        "Add addresses first (docs/daily/full-pool.md).",
                        List.of());
            }
        }
        return Optional.empty();
    }

    private Optional<ConfigurationProblem> stopped(String predicate, String advice, List<Remedy> commands) {
        return Optional.of(new ConfigurationProblem(
                Kind.LOGINS_STOPPED,
                route,
                route.poolIds(),
                "The logins of " + route.description() + " " + predicate,
                advice,
                commands));
    }

    private Source first(RadiusAttribute attribute) {
        return Objects.requireNonNull(sources.get(attribute)).get(0);
    }

    private boolean hasRoom(RadiusAttribute attribute) {
        return first(attribute).pools.stream().anyMatch(pool -> takesLogins(pool, configuration));
    }

    /** Returns whether the pool has an address for a new subscriber. */
    public static boolean takesLogins(PoolSpec pool, PoolConfiguration configuration) {
        return !pool.terms().draining() && !configuration.isFull(pool.id()) && ChoosableAddresses.exist(pool);
    }

    private boolean isInUse(Source source) {
        return source.pools.stream().anyMatch(pool -> configuration.allocated(pool.id()) > 0);
    }

    /** A later pool that has allocations, or only addresses on request, serves the logins whose Access-Accept names it or an address. */
    private Stream<ConfigurationProblem> unusedSources(RadiusAttribute attribute) {
        Source first = first(attribute);
        List<Source> unused = Objects.requireNonNull(sources.get(attribute)).stream()
                .skip(1)
                .filter(later -> !isInUse(later)
                        && later.pools.get(0).space().equals(first.pools.get(0).space())
                        && later.pools.stream()
                                .anyMatch(pool -> !first.pools.contains(pool) && takesLogins(pool, configuration)))
                .toList();
        if (!route.isIsp() || unused.isEmpty()) {
            return Stream.empty();
        }
        // The first pool group may belong to other ISPs too, so the remedy creates a new one.
        Remedy createGroup = Remedy.nexus("group create").operand(NEW_GROUP);
        Stream.concat(Stream.of(first), unused.stream())
                .flatMap(source -> source.pools.stream())
                .map(PoolSpec::id)
                .distinct()
                .forEach(createGroup::operand);
        List<String> unusedIds = unused.stream().map(Source::id).toList();
        List<String> grouped = route.poolIds().stream()
                .filter(id -> !unusedIds.contains(id))
                .map(id -> id.equals(first.id) ? NEW_GROUP : id)
                .toList();
        return Stream.of(new ConfigurationProblem(
                Kind.ISP_POOL_UNUSED,
                route,
                route.poolIds(),
                "The logins of " + route.description() + " use only " + first.description() + " for " + attribute.text()
                        + ", and never " + String.join(" or ", unusedIds),
                "A login moves on from a full pool only within a pool group. Unless the AAA server names the other pool,"
                        + " put the pools into a group, with an id in place of " + NEW_GROUP + ".",
                List.of(
                        createGroup,
                        Remedy.nexus("isp set").operand(route.name()).option("--pool", String.join(",", grouped)))));
    }
}
