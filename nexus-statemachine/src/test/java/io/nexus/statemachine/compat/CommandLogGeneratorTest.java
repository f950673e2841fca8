package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Runs the generator against this tree, so that it is complete on the day of a release. */
class CommandLogGeneratorTest {
    private static final List<CommandLog> LOGS = CommandLogGenerator.logs();

    /**
     * Checks the newest level that has a command, which is below {@link FeatureLevel#HIGHEST} until that level gets its first one.
     * {@link ReleasedCommandLogTest} checks the lower levels.
     */
    @Test
    void logs_holdEveryCommandFormOfTheNewestLevel() throws Exception {
        List<Command> generated =
                LOGS.stream().flatMap(CommandLog::acceptedCommands).toList();
        Set<CommandForm> covered = generated.stream().map(CommandForm::of).collect(Collectors.toSet());
        Set<CommandForm> known = CommandForm.discover(generated);
        int newest = known.stream().mapToInt(CommandForm::level).max().orElseThrow();

        assertThat(newest).isLessThanOrEqualTo(FeatureLevel.HIGHEST);
        assertThat(known)
                .filteredOn(form -> form.level() == newest && !covered.contains(form))
                .as("command forms that need an accepted command in a workload, scenario or script")
                .isEmpty();
    }

    @Test
    void logs_reachEverySessionRuleAndCauseOfSuspicion() {
        assertThat(RuleCoverage.missingFrom(LOGS))
                .as("rules that need a scenario")
                .isEmpty();
    }

    @Test
    void logWithoutSessions_missesTheirRules() {
        assertThat(RuleCoverage.missingFrom(List.of(CommandLogGenerator.blockLog())))
                .contains("LineRule.SAME_MAC", "ReportRule.SAME_CLASS", "Cause.RESTART");
    }

    @Test
    void discovery_findsTheFormsOfAbsentFieldsAndOfWrappers() throws Exception {
        List<Command> older = ReleasedLogs.all().stream()
                .flatMap(ReleasedLogs::acceptedCommands)
                .filter(command -> command.requiredFeatureLevel() < FeatureLevel.LEVEL_3
                        || command instanceof LastResort
                        || command instanceof ListingStep
                        || command instanceof ClaimCommand.Call
                        || command instanceof SyncCommand.Call)
                .toList();

        assertThat(CommandForm.discover(older))
                .contains(
                        new CommandForm(Command.CreatePool.class, FeatureLevel.LEVEL_3),
                        new CommandForm(ExpiryCommand.RelayHeartbeat.class, FeatureLevel.LEVEL_3),
                        new CommandForm(DedupCommand.Once.class, FeatureLevel.LEVEL_3));
    }
}
