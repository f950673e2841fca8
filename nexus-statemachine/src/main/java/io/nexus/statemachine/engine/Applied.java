package io.nexus.statemachine.engine;

import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.List;

/**
 * The result of applying a batch.
 *
 * @param clockMillis the state machine's clock after the batch
 * @param outcomes one outcome for each command, in the order of the commands
 * @param updates the rows to commit, at most one update for each key; empty if nothing changed
 */
public record Applied(long clockMillis, List<Outcome> outcomes, List<RowUpdate> updates) {}
