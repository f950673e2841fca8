package io.nexus.statemachine.compat;

import io.nexus.statemachine.allocator.SegmentWorkload;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One run of a short script that leads up to a rule with many conditions. The script names <em>deviations</em>, each of
 * which changes one condition. It runs without any, with each alone, and with each pair. For example, this script runs four
 * times, with a pause of 30 or 29 seconds at either BNG:
 *
 * <pre>{@code
 * scenario.pause(30, 29);
 * scenario.maybe(() -> session.bng = BNG_2);
 * session.logIn();
 * }</pre>
 */
final class Scenario {
    static final int POOL = 1;
    static final PoolEntry POOL_ENTRY =
            new PoolEntry(PoolSpecs.pool("p", "10.0.0.0/26"), POOL, SegmentWorkload.SEGMENT);

    private static final int DEVIATIONS_MAX = 2;

    private final Replica replica = new Replica(SegmentWorkload.SEGMENT);
    private final CommandScript script = new CommandScript(replica);
    private final List<Integer> given;
    private final List<Integer> chosen = new ArrayList<>();
    private final List<List<Integer>> furtherRuns;
    private int deviations;

    /** @param given the indexes of the first choices; each later choice takes index 0 and queues its alternatives */
    private Scenario(List<Integer> given, List<List<Integer>> furtherRuns) {
        this.given = given;
        this.furtherRuns = furtherRuns;
    }

    /** Returns a log for each run. A run begins with the empty {@link #POOL_ENTRY}. */
    static Stream<CommandLog> logs(String name, Consumer<Scenario> steps) {
        List<CommandLog> logs = new ArrayList<>();
        List<List<Integer>> runs = new ArrayList<>(List.of(List.of()));
        for (int i = 0; i < runs.size(); i++) {
            Scenario scenario = new Scenario(runs.get(i), runs);
            scenario.script.accept(new Command.OpenPool(POOL_ENTRY));
            steps.accept(scenario);
            logs.add(scenario.replica.log(name + "-" + i));
        }
        return logs.stream();
    }

    CommandScript script() {
        return script;
    }

    /** Returns session s1 of user jane, which names 10.0.0.50 until it logs in. The given components of its line are 1. */
    RadiusSession session(LineComponent... known) {
        RadiusSession session = new RadiusSession(script, POOL, "jane", "s1");
        session.addresses = List.of(PoolSpecs.prefix("10.0.0.50"));
        Stream.of(known).forEach(component -> session.set(component, 1));
        return session;
    }

    /** Each step is a deviation. */
    void maybe(Runnable... steps) {
        for (Runnable step : steps) {
            if (choose(2) == 1) {
                step.run();
            }
        }
    }

    /** Leaving the step out is a deviation. */
    void usually(Runnable step) {
        if (choose(2) == 0) {
            step.run();
        }
    }

    /** Each value but the first is a deviation. */
    <T> T oneOf(List<T> values) {
        return values.get(choose(values.size()));
    }

    /** Runs one of the steps. Each but the first is a deviation. */
    void oneStepOf(Runnable... steps) {
        steps[choose(steps.length)].run();
    }

    /** Like {@link #maybe}, for steps that exclude each other, so that no run has two of them. */
    void maybeOneOf(Runnable... steps) {
        int index = choose(steps.length + 1);
        if (index > 0) {
            steps[index - 1].run();
        }
    }

    /** Like {@link #oneOf}, for a time in seconds. */
    long millis(int... seconds) {
        return 1_000L * seconds[choose(seconds.length)];
    }

    void pause(int... seconds) {
        script.advanceClock(millis(seconds));
    }

    void pauseMillis(int... millis) {
        script.advanceClock(millis[choose(millis.length)]);
    }

    /** Applies an empty command after a pause. A segment takes a gap of over 90 seconds between two entries for an outage. */
    void tickAfter(int seconds) {
        pause(seconds);
        script.accept(new Command.Tick());
    }

    private int choose(int count) {
        int index = 0;
        if (chosen.size() < given.size()) {
            index = given.get(chosen.size());
        } else if (deviations < DEVIATIONS_MAX) {
            for (int other = 1; other < count; other++) {
                furtherRuns.add(Stream.concat(chosen.stream(), Stream.of(other)).toList());
            }
        }
        chosen.add(index);
        deviations += index == 0 ? 0 : 1;
        return index;
    }
}
