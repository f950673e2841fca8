package io.nexus.server.simulation;

import io.nexus.api.v1.Allocation;
import java.util.List;

/** Decides which table or answer of one BNG lacks running sessions. That happens once in a run, and often right after lost writes. */
final class WrongTable implements ApiObserver {
    private final Run run;
    private final RandomStream random;
    private final boolean followsRepair;

    /** If this is false, the BNG waits until Nexus asks it for a table or an answer. */
    private final boolean isUnasked;

    private long dueMillis;

    WrongTable(Run run, String bng) {
        this.run = run;
        random = run.random("wrong table of " + bng);
        followsRepair = run.model().hasDisasters() && random.chance(0.7);
        isUnasked = !followsRepair && random.chance(0.5);
        dueMillis = followsRepair ? Long.MAX_VALUE : run.loop().now() + random.between(30_000, 400_000);
    }

    /** Either of the two tables that a restored pool awaits may be the wrong one. */
    @Override
    public void repaired() {
        if (followsRepair) {
            dueMillis = run.loop().now() + random.oneOf(List.of(0, 0, random.between(0, 30_000)));
        }
    }

    boolean isDue() {
        return dueMillis <= run.loop().now() && !run.isHealed();
    }

    boolean isDueUnasked() {
        return isUnasked && isDue();
    }

    /** Returns the sessions that the wrong table or answer lists, which are none or only the first ones. */
    List<Allocation> cutShort(List<Allocation> sessions, boolean isAnswer) {
        dueMillis = Long.MAX_VALUE;
        run.trace()
                .reached(
                        isAnswer
                                ? SyncScenario.WRONG_ANSWER
                                : followsRepair ? SyncScenario.WRONG_TABLE_AFTER_LOSS : SyncScenario.WRONG_TABLE);
        return sessions.subList(0, random.chance(0.5) ? 0 : random.between(0, sessions.size() - 1));
    }
}
