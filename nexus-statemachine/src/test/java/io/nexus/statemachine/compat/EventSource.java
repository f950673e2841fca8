package io.nexus.statemachine.compat;

import java.util.List;
import java.util.function.Consumer;

/** The events with which a {@link SessionWorkload} reaches one family of rules. */
interface EventSource {
    /** Creates the state in which those rules apply, after the workload's first session has got its lease. */
    void prepare(RadiusSession first);

    /** Returns the events. The workload passes each one a recent session. */
    List<Consumer<RadiusSession>> events();

    /** Creates the source for one run of a workload. */
    interface Factory {
        EventSource create(CommandScript script, Choices choose, WorkloadPool pool);
    }
}
