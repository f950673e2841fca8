package io.nexus.statemachine.ratis;

import io.nexus.crdt.Step;

/**
 * Receives every change set that this node commits, from the log or the feed, in stream order. Called on the writer's
 * thread after the commit; it must not block or throw.
 */
@FunctionalInterface
public interface StepListener {
    void onStep(Step step);
}
