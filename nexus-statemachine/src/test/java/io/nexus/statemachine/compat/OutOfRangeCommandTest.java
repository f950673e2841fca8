package io.nexus.statemachine.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CommandLimits;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeftOut;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A leader proposes the commands that other nodes forward, so no value of a field may stop the replicas. */
final class OutOfRangeCommandTest {
    private static final List<CommandSample> SAMPLES = CommandSamples.collect(Integer.getInteger("nexus.samples", 1));

    @Test
    void commandWithAnExtremeField_stopsNoReplica() {
        Map<String, String> failures = new TreeMap<>();
        int applied = 0;
        for (CommandSample sample : SAMPLES) {
            for (FieldMutations.Mutation mutation : FieldMutations.includingAbsentFields(sample.command())) {
                Command command = (Command) mutation.value();
                if (isAdmitted(command)) {
                    applied++;
                    try {
                        sample.applyInstead(command);
                    } catch (RuntimeException | AssertionError e) {
                        failures.putIfAbsent(
                                command.getClass().getSimpleName() + " at " + origin(e),
                                String.format("%.150s after %s", e, mutation.change()));
                    }
                }
            }
        }
        assertThat(failures).isEmpty();
        assertThat(applied).isGreaterThan(1_000);
    }

    @Test
    void laterRevisionWithoutTheAllocatedAddress_isRejected() {
        Replica replica = new Replica(1);
        apply(replica, openPool("10.0.0.0/24", 0));
        apply(
                replica,
                new Command.Allocate(
                        1, Identity.of("jane"), new byte[0], prefix("10.0.0.200/32"), null, 60, Attachment.NONE));

        assertThat(apply(replica, openPool("10.0.0.0/30", 1))).isInstanceOf(Outcome.Rejected.class);
        replica.restart();
        assertThat(apply(replica, new Command.Renew(1, Identity.of("jane"), 60, 0, Attachment.NONE)))
                .isInstanceOf(Outcome.Accepted.class);
    }

    @Test
    void backupRowWithATruncatedKey_isLeftOut() {
        CommandSample sample = sampleOf(RestoreCommand.RestoreRows.class);
        RestoreCommand.RestoreRows valid = (RestoreCommand.RestoreRows) sample.command();
        List<RowChange> rows = List.of(new RowChange(new byte[] {RowKeys.HISTORY}, new byte[] {1}));

        Outcome outcome = sample.applyInstead(new RestoreCommand.RestoreRows(
                valid.instance(), valid.backup(), valid.first(), valid.first() + 1, rows, valid.then()));

        assertThat(((Outcome.Restored) outcome).leftOut())
                .extracting(LeftOut::why)
                .containsExactly(LeftOut.Why.UNUSABLE);
    }

    @Test
    void valuesThatStopAnEngineOnlyInSomeStates_areRefused() {
        Attachment tooLong = new Attachment("bng-1", "x".repeat(70_000));
        Command keep = new BindingCommand.KeepBinding(
                1, 1, false, 0, false, Identity.of("jane"), new byte[0], null, 60, tooLong);
        Command replace = new Command.ReplaceNode("n1", new NodeEntry("", "n", "", "", "", ""));
        Command reserve = new Command.Reserve(1, prefix("10.0.0.1/32"), new Claimant(Claimant.Kind.MAC, "no hex"));
        PoolEntry pool = new PoolEntry(PoolSpecs.pool("p", "10.0.0.0/24").withReplicas(1), 1, 65_536);
        Command place = new RestoreCommand.PlacePool(1, pool, false, List.of());

        assertThat(List.of(keep, replace, reserve, new DedupCommand.Retry(keep, 1, 0), place))
                .map(CommandLimits::fieldOutOfRange)
                .containsExactly("gateway_id", "node_id", "mac", "gateway_id", "segment");
    }

    @Test
    void validCommands_areWithinTheLimits() {
        assertThat(SAMPLES)
                .map(CommandSample::command)
                .map(CommandLimits::fieldOutOfRange)
                .containsOnlyNulls();
    }

    private static CommandSample sampleOf(Class<? extends Command> type) {
        return SAMPLES.stream()
                .filter(sample -> type.isInstance(sample.command()))
                .findFirst()
                .orElseThrow();
    }

    private static Outcome apply(Replica replica, Command command) {
        return replica.apply(new Batch(
                        1_000, List.of(new Envelope(command.getClass().getName().hashCode(), command))))
                .get(0);
    }

    private static Command openPool(String cidr, int revision) {
        return new Command.OpenPool(new PoolEntry(
                new PoolSpecBuilder("p", "default", prefix(cidr), 32, null, List.of(), List.of(), 600, Map.of())
                        .build(),
                1,
                1,
                revision,
                false));
    }

    private static Prefix prefix(String text) {
        return AddressText.parsePrefix(text).get();
    }

    private static boolean isAdmitted(Command command) {
        try {
            CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command)));
            return CommandLimits.fieldOutOfRange(command) == null;
        } catch (IllegalArgumentException | MalformedBytesException e) {
            return false;
        }
    }

    private static List<String> origin(Throwable failure) {
        return List.of(failure.getStackTrace()).stream()
                .filter(frame -> frame.getClassName().startsWith("io.nexus")
                        && !frame.getClassName().endsWith("Invariant"))
                .limit(4)
                .map(frame -> frame.getFileName().replace(".java", "") + ":" + frame.getLineNumber())
                .toList();
    }
}
