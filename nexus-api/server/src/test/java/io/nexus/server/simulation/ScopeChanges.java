package io.nexus.server.simulation;

import io.nexus.statemachine.model.Credential.Limits;
import io.nexus.statemachine.model.Grants;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives the BNGs their keys, replaces those, and has the {@link Operator} take pools out of their scopes for a while. A <em>narrow</em>
 * key reaches only the pools from which its BNG allocates. A <em>wide</em> one also reaches the pool of the namesake, or that of the others.
 */
final class ScopeChanges {
    private final Run run;
    private final RandomStream random;
    private final Operator operator;
    private final ApiTopology topology;
    private final AddressSource other;
    private final List<String> targets;
    private boolean isPoolOutOfGroup;

    /**
     * @param other the source of the namesake, which is idle in a run without one
     * @param targets the ids that the other BNGs name in their requests
     */
    ScopeChanges(Run run, Operator operator, ApiTopology topology, AddressSource other, List<String> targets) {
        this.run = run;
        this.random = run.random("scope changes");
        this.operator = operator;
        this.topology = topology;
        this.other = other;
        this.targets = targets;
    }

    /** At least one of two BNGs with equal ids gets a wide key. */
    void giveKeys(boolean usesIsp) {
        for (ApiBng bng : topology.bngs) {
            bng.useKey(random.oneOf(keysOf(bng, usesIsp)));
        }
        for (ApiBng namesake : topology.bngsOf(other)) {
            ApiBng first = topology.bngs.get(0);
            run.trace().reached(namesake.synchronizes() ? SyncScenario.NAMESAKE : SyncScenario.RENEWING_NAMESAKE);
            if (isNarrow(first) && (isNarrow(namesake) || !namesake.synchronizes())) {
                first.useKey(Limits.NONE);
            }
        }
    }

    /** The first key is the narrow one. Two BNGs with one id never get equal keys, because Nexus would take them for one. */
    private List<Limits> keysOf(ApiBng bng, boolean usesIsp) {
        if (bng.source.equals(other)) {
            return List.of(
                    ofPools(List.of(other.id)),
                    ofPools(Stream.concat(targets.stream(), Stream.of(other.id)).toList()));
        }
        List<Limits> keys = new ArrayList<>(List.of(ofPools(targets), Limits.NONE));
        if (usesIsp) {
            keys.add(new Limits(List.of(), List.of(), List.of(Operator.ISP), Grants.NONE, ""));
        }
        return keys;
    }

    private static Limits ofPools(List<String> ids) {
        return new Limits(ids, List.of(), List.of(), Grants.NONE, "");
    }

    private boolean isNarrow(ApiBng bng) {
        return bng.key().equals(keysOf(bng, false).get(0));
    }

    void plan() {
        for (int left = random.between(1, 3); left > 0; left--) {
            Runnable change =
                    random.oneOf(List.of(this::replaceKey, this::replaceKey, this::leaveIsp, this::leaveGroup));
            operator.after(random.between(10_000, 300_000), change);
        }
    }

    private void replaceKey() {
        ApiBng bng = random.oneOf(topology.bngs);
        replaceKey(
                bng,
                random.oneOf(keysOf(bng, true).stream()
                        .filter(key -> !key.equals(bng.key()))
                        .toList()));
    }

    private void replaceKey(ApiBng bng, Limits key) {
        boolean restarts = bng.isUp() && random.chance(0.5);
        run.trace()
                .log(
                        null,
                        () -> bng.name + (restarts ? " restarts with" : " gets") + " the key " + key.pools()
                                + key.isps());
        run.trace()
                .reached(restarts ? SyncScenario.KEY_REPLACED_WITH_RESTART : SyncScenario.KEY_REPLACED_WITHOUT_RESTART);
        bng.useKey(key);
        if (restarts) {
            bng.fail();
            run.loop().after(random.between(100, 10_000), null, bng::restartWithTable);
        }
    }

    private void leaveIsp() {
        run.trace().reached(SyncScenario.POOL_LEAVES_ISP);
        operator.setInIsp(topology.source.id, false);
        operator.after(duration(), () -> operator.setInIsp(topology.source.id, true));
    }

    private void leaveGroup() {
        if (operator.members().size() > 1 && !isPoolOutOfGroup) {
            String pool = random.oneOf(operator.members());
            run.trace().reached(SyncScenario.POOL_LEAVES_GROUP);
            isPoolOutOfGroup = true;
            operator.setInGroup(pool, false);
            operator.after(duration(), () -> operator.setInGroup(pool, true));
        }
    }

    /** The longest time exceeds the short {@code silent_bng_max} of {@link SyncLimits}. */
    private int duration() {
        return random.between(1_000, random.oneOf(List.of(30_000, 240_000)));
    }

    /** Rivals free no address, so the operator follows the alert BNG_DUPLICATE_ID and gives both BNGs narrow keys. */
    void separateNamesakes() {
        for (ApiBng namesake : topology.bngsOf(other)) {
            Stream.of(topology.bngs.get(0), namesake)
                    .filter(bng -> !isNarrow(bng))
                    .forEach(bng -> replaceKey(bng, keysOf(bng, false).get(0)));
        }
    }
}
