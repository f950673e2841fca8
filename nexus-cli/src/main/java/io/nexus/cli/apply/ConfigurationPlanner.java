package io.nexus.cli.apply;

import io.nexus.cli.apply.Change.Subject;
import io.nexus.cli.apply.DesiredConfig.Defined;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.server.service.check.ConfigurationChange;
import io.nexus.server.service.check.ConfigurationProblem;
import io.nexus.server.service.check.LoginRoute;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Runs the server's checks on the configuration that the files would leave, so that no write is refused halfway through the plan. */
final class ConfigurationPlanner {
    private final Plan plan;
    private final DesiredConfig desired;
    private final RunningConfig running;
    private final ConfigurationChange result;

    /** An object of the files, and the position of the field that matters. */
    private record Place(Subject subject, String position) {}

    ConfigurationPlanner(Plan plan, DesiredConfig desired, RunningConfig running) {
        this.plan = plan;
        this.desired = desired;
        this.running = running;
        this.result = new ClusterConfiguration(running).with(desired);
    }

    /** Runs after the other planners, whose obstacles have more specific advice. */
    void plan() {
        List<ConfigurationProblem> harms = result.harms();
        for (ConfigurationProblem harm : harms) {
            Place place = place(harm);
            if (plan.obstacles.stream().noneMatch(obstacle -> obstacle.subject().equals(place.subject))) {
                plan.stopAt(
                        place.subject,
                        place.position,
                        "This would be the result: " + harm.summary() + ". " + harm.advice());
            }
        }
        for (ConfigurationProblem problem : result.problems()) {
            if (harms.stream().noneMatch(harm -> harm.summary().equals(problem.summary()))) {
                plan.warnings.add(place(problem).position + " " + problem.summary() + ". " + problem.advice());
            }
        }
        desired.pools.values().forEach(this::checkGatewayInOtherPool);
    }

    /** The other pool must exclude the address before it becomes a default gateway, and no subscriber may still have it. */
    private void checkGatewayInOtherPool(Defined<PoolSpec> defined) {
        PoolSpec pool = defined.value();
        Prefix gateway = pool.gateway();
        RunningPool present = running.pools.get(pool.id());
        boolean isNew = gateway != null
                && (present == null || !gateway.equals(present.settled().gateway()));
        PoolSpec other = gateway != null && isNew ? result.containing(pool.space(), gateway) : null;
        if (gateway == null || other == null || other.id().equals(pool.id())) {
            return;
        }
        Subject subject = Subject.of(ObjectKind.POOL, pool.id());
        plan.deferred.add(subject);
        running.holders(List.of(new ImportRow.Unit(other.id(), gateway)))
                .values()
                .forEach(held -> plan.stopAt(
                        subject,
                        defined.source().position("gateway"),
                        "Subscriber " + held.getSubscriberId() + " has the new default gateway " + gateway.address()
                                + ". Choose another gateway, or exclude the address from pool " + other.id()
                                + " and wait until that allocation has ended."));
    }

    /** Returns the first of the problem's objects that the files define. The checks report no problem that lacks one. */
    private Place place(ConfigurationProblem problem) {
        LoginRoute route = problem.route();
        Defined<?> isp = route == null ? null : desired.isps.get(route.name());
        if (isp != null) {
            return new Place(
                    Subject.of(ObjectKind.ISP, problem.subject()), isp.source().position("pools"));
        }
        String id = problem.poolIds().stream()
                .flatMap(listed -> Stream.concat(Stream.of(listed), result.members(listed).stream()))
                .filter(each -> desired.groups.containsKey(each) || desired.pools.containsKey(each))
                .findFirst()
                .orElseThrow();
        Defined<?> group = desired.groups.get(id);
        Defined<?> object = group != null ? group : Objects.requireNonNull(desired.pools.get(id));
        return new Place(
                Subject.of(group != null ? ObjectKind.GROUP : ObjectKind.POOL, id),
                object.source().position("id"));
    }
}
