package io.nexus.statemachine.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.crdt.RowChange;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DismissCollisions;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.FailoverCommand;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RecordBackup;
import io.nexus.statemachine.command.ReleaseUnused;
import io.nexus.statemachine.command.RestoreCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionTiming;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Pins the durable bytes of the session commands and of a lease with sessions. */
final class SessionCodecTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final Bng BNG = new Bng("n", "a", "", "s");
    private static final String BNG_BYTES = "016e" + "0161" + "00" + "0173";
    private static final AccessLine LINE = new AccessLine(1, 0, 0, 0, 2, 0);
    private static final String LINE_BYTES = "11" + "0000000000000001" + "0000000000000002";
    private static final LeaseUsage.Binding BINDING = new LeaseUsage.Binding(LINE, 2, true, 3, 4);
    private static final String BINDING_BYTES = LINE_BYTES + "020103" + "00000004";
    private static final AllocationRow PLAIN =
            new AllocationRowBuilder(AllocType.SESSION, 1, 0, 0, 0, Identity.of("u"), new byte[0], 1, 1, 9).build();
    private static final LeaseUsage USAGE = new LeaseUsage(
            BINDING,
            List.of(
                    new AccountingSession(State.OPEN, BNG, "i", "p", 5, 0, 2, 1, 9),
                    new AccountingSession(State.PENDING, BNG, "", "", 0, 6, 0, 2, 9)));

    private static void assertBytes(Command command, String hex) {
        byte[] bytes = HEX.parseHex("02" + hex);
        assertThat(HEX.formatHex(CommandCodec.encode(command))).isEqualTo("02" + hex);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(bytes)))
                .usingRecursiveComparison()
                .isEqualTo(command);
        for (int length = 0; length < bytes.length; length++) {
            ByteBuffer cut = ByteBuffer.wrap(Arrays.copyOf(bytes, length));
            assertThatThrownBy(() -> CommandCodec.decode(cut)).isInstanceOf(MalformedBytesException.class);
        }
    }

    @Test
    void login() {
        Command step = new Command.Allocate(1, Identity.of("u"), new byte[0], null, null, 9, Attachment.NONE);
        assertBytes(
                new SessionCommand.Login(
                        step,
                        new LoginAttempt(BINDING, BNG, "i", 5, 6, 9, true, FeatureLevel.LEVEL_1, false, List.of())),
                "64" + BINDING_BYTES + BNG_BYTES + "0169" + "0000000000000005" + "0000000000000006" + "0901"
                        + HEX.formatHex(CommandCodec.encode(step)).substring(2));
        assertBytes(new SessionCommand.RollBackLogin(1, "u", 6), "65" + "01" + "0175" + "0000000000000006");
    }

    @Test
    void report() {
        SessionReport report = new SessionReport(
                Set.of(SessionReport.Flag.STOP, SessionReport.Flag.RESOLVED),
                "u",
                BNG,
                LINE,
                new Attachment("g", "c"),
                "i",
                "p",
                5,
                2,
                7,
                8,
                null);
        assertBytes(
                new SessionCommand.Report(1, report, List.of(), -1, true, false, 9),
                "6601" + "09" + "0175" + BNG_BYTES + LINE_BYTES + "01670163" + "01690170" + "0000000000000005" + "0207"
                        + "0000000000000008" + "00" + "01" + "0100" + "09");
    }

    @Test
    void restart() {
        assertBytes(new SessionCommand.FindBngs(1, BNG), "6701" + BNG_BYTES);
        assertBytes(new SessionCommand.EndBngSessions(1, BNG, true, 7, 8, 0, false), "6801" + BNG_BYTES + "010708");
    }

    @Test
    void outcomes() {
        Prefix address = AddressText.parseAddress("10.0.0.1").get();
        AddressConflict.Party party = new AddressConflict.Party("u", "n", "i");
        Outcome reported = new Outcome.Reported(
                List.of(new LeaseMatch("u", BINDING, 5, true, false, false)),
                List.of(new AddressConflict(address, party, new AddressConflict.Party("v", "", ""))),
                true,
                Outcome.Rejected.because(Reason.ADDRESS_TAKEN, "taken"),
                null);
        for (Outcome outcome : List.of(reported, new Outcome.BngsFound(List.of(BNG)))) {
            assertThat(OutcomeCodec.decode(ByteBuffer.wrap(OutcomeCodec.encode(outcome))))
                    .isEqualTo(outcome);
        }
    }

    @Test
    void row() {
        byte[] bytes = PLAIN.withUsage(USAGE, 0, 0).encode();

        assertThat(HEX.formatHex(bytes))
                .isEqualTo("05" + HEX.formatHex(PLAIN.encode()).substring(2) + "0008" + "01" + BINDING_BYTES + "02"
                        + "23" + BNG_BYTES + "01690170" + "0000000000000005" + "020108"
                        + "50" + "0000" + "0000000000000006" + "000207");
        assertThat(AllocationRow.decode(bytes).usage()).isEqualTo(USAGE);
    }

    @Test
    void restoringARowWithSessions_needsFeatureLevelOne() {
        assertThat(restore(PLAIN).requiredFeatureLevel()).isEqualTo(FeatureLevel.BASE);
        assertThat(restore(PLAIN.withUsage(USAGE, 0, 0)).requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_1);
    }

    @Test
    void renewal_needsLevelFive() {
        Command step = new Command.Allocate(1, Identity.of("u"), new byte[0], null, null, 9, Attachment.NONE);
        Command renewal = new SessionCommand.Login(
                step, new LoginAttempt(BINDING, BNG, "", 5, 6, 9, true, FeatureLevel.LEVEL_4, false, List.of("i")));

        assertBytes(
                renewal,
                "ac" + BINDING_BYTES + BNG_BYTES + "00" + "0000000000000005" + "0000000000000006" + "0901" + "010169"
                        + HEX.formatHex(CommandCodec.encode(step)).substring(2));
        assertThat(renewal.requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_5);
    }

    @Test
    void loginAndReportOfLevelThree() {
        Command step = new Command.Allocate(1, Identity.of("u"), new byte[0], null, null, 9, Attachment.NONE);
        assertBytes(
                new SessionCommand.Login(
                        step,
                        new LoginAttempt(BINDING, BNG, "i", 5, 6, 9, true, FeatureLevel.LEVEL_3, false, List.of())),
                "74" + BINDING_BYTES + BNG_BYTES + "0169" + "0000000000000005" + "0000000000000006" + "0901"
                        + HEX.formatHex(CommandCodec.encode(step)).substring(2));
        ReportTiming timing = new ReportTiming(3, 4, true, FeatureLevel.LEVEL_3).via("n", true);
        SessionReport report =
                new SessionReport(Set.of(), "u", BNG, LINE, new Attachment("g", "c"), "i", "p", 5, 2, 7, 8, timing);
        assertBytes(
                new SessionCommand.Report(1, report, List.of(), -1, true, false, 9),
                "7501" + "00" + "0175" + BNG_BYTES + LINE_BYTES + "01670163" + "01690170" + "0000000000000005" + "0207"
                        + "0000000000000008" + "030401" + "016e01" + "00" + "01" + "0100" + "09");
    }

    @Test
    void rowWithADisplacedSession_needsFeatureLevelThree() {
        AccountingSession displaced = USAGE.sessions().get(1).withTiming(SessionTiming.NONE.withDisplacedLine(LINE));
        AllocationRow row = PLAIN.withUsage(new LeaseUsage(BINDING, List.of(displaced)), 0, 0);

        assertThat(HEX.formatHex(row.encode())).startsWith("07").endsWith("10" + "00000400" + LINE_BYTES);
        assertThat(AllocationRow.decode(row.encode()).usage()).isEqualTo(row.usage());
        assertThat(restore(row).requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_3);
    }

    @Test
    void rowWithARollbackLine_needsFeatureLevelThree() {
        AccountingSession login = USAGE.sessions().get(1).withTiming(SessionTiming.ofLogin(LINE, 0));
        AllocationRow row = PLAIN.withUsage(new LeaseUsage(BINDING, List.of(login)), 0, 0);

        assertThat(HEX.formatHex(row.encode())).startsWith("07").endsWith("80" + "00000400" + LINE_BYTES);
        assertThat(AllocationRow.decode(row.encode()).usage()).isEqualTo(row.usage());
        assertThat(restore(row).requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_3);
    }

    @Test
    void rowWithARollbackWait_needsFeatureLevelSix() {
        AccountingSession login = USAGE.sessions().get(1).withTiming(SessionTiming.ofLogin(LINE, 5));
        AllocationRow row = PLAIN.withUsage(new LeaseUsage(BINDING, List.of(login)), 0, 0);

        assertThat(HEX.formatHex(row.encode())).startsWith("0b").endsWith("80" + "00000400" + LINE_BYTES + "0105");
        assertThat(restore(row).requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_6);
        assertThat(AllocationRow.decode(row.encode()).usage()).isEqualTo(row.usage());
        assertThat(row.usage().requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_6);
    }

    @Test
    void limitsOfLevelSix_sayWhetherTheSilenceLimitIsConfigured() {
        ExpiryLimits configured = new ExpiryLimits(1, 2, FeatureLevel.LEVEL_6, false, true);

        assertBytes(new ExpiryCommand.SetLimits(configured), "b401020001");
        assertBytes(new ExpiryCommand.SetLimits(new ExpiryLimits(1, 2, FeatureLevel.LEVEL_6, true)), "b401020100");
        assertThat(configured.at(FeatureLevel.LEVEL_5, false))
                .isEqualTo(new ExpiryLimits(1, 2, FeatureLevel.LEVEL_5, false));
    }

    @Test
    void rowWithClaims_needsFeatureLevelFour() {
        assertThat(restore(PLAIN.withClaims(new Claims(List.of(), 1, true))).requiredFeatureLevel())
                .isEqualTo(FeatureLevel.LEVEL_4);
    }

    @Test
    void leaseThatOverridesAReservation_needsFeatureLevelFive() {
        Claims claims = new Claims(List.of(), 1, false).overridingReservation();

        assertThat(PLAIN.withClaims(claims).usage().requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_5);
    }

    @Test
    void restartOfLevelTwo_needsAnEventTime() {
        ByteBuffer bytes = ByteBuffer.wrap(HEX.parseHex("026b01" + BNG_BYTES + "00020300"));

        assertThatThrownBy(() -> CommandCodec.decode(bytes))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessageContaining("event time");
    }

    private static Command restore(AllocationRow row) {
        RowChange change = new RowChange(RowKeys.allocation(1, 2), row.encode());
        return new RestoreCommand.RestoreRows(1, 1, 0, 1, List.of(change), Restoration.Stage.SERVING);
    }

    @Test
    void clockStep() {
        assertBytes(new ExpiryCommand.SkipTime(2), "a402");
    }

    @Test
    void inferenceCommandsOfLevelThree() {
        assertBytes(new SessionCommand.EndBngSessions(1, BNG, false, 2, 3, 4, true), "7701" + BNG_BYTES + "00020304");
        assertBytes(new LastResort(new Command.Tick()), "7807");
        assertBytes(new ExpiryCommand.SetLimits(new ExpiryLimits(1, 2, FeatureLevel.LEVEL_3, true)), "79010201");
        assertBytes(
                new ExpiryCommand.RelayHeartbeat(1, BNG, new Heartbeat(2, 3, true, false), "n"),
                "7a01" + BNG_BYTES + "02030100016e");
        assertBytes(new ExpiryCommand.ReleaseSuspects(1, true), "7c0101");
        assertBytes(new LearningCommand.Begin(1, 2, 3, 4, 5), "7d010000000000000002030405");
        assertBytes(new ExpiryCommand.SetClockOffset(-1, 2), "820102");
        assertBytes(new LearningCommand.End(1, true), "7e0101");
        Prefix address = AddressText.parsePrefix("10.0.0.5/32").get();
        Command.Allocate allocate =
                new Command.Allocate(1, Identity.of("a"), new byte[0], address, null, 60, Attachment.NONE);
        assertBytes(
                new ImportAllocation(allocate, true),
                "8e" + HEX.formatHex(CommandCodec.encode(allocate)).substring(4) + "01");
        Command.Release release = new Command.Release(1, Identity.of("a"), address, 3, "b");
        assertBytes(
                new ReleaseUnused(release, 7),
                "8f" + HEX.formatHex(CommandCodec.encode(release)).substring(4) + "0000000000000007");
        assertBytes(new StaticCommand.Add(1, address, "a", StaticOrigin.FILE), "8801200a000005016101");
        assertBytes(new StaticCommand.Move(1, address, "a", "b"), "8901200a00000501610162");
        assertBytes(new StaticCommand.End(1, address, "a", 7, StaticCommand.Cause.LAPSE), "8a01200a00000501610702");
        assertBytes(new ExpiryCommand.DoubtRestart(1, BNG), "7b01" + BNG_BYTES);
        assertBytes(new FailoverCommand.NoteDeparture(1, BNG, 2), "bb01" + BNG_BYTES + "0000000000000002");
        assertBytes(new FailoverCommand.NoteRefusal(1, BNG), "bc01" + BNG_BYTES);
        assertBytes(new FailoverCommand.MarkFailed(1, BNG, 2), "bd01" + BNG_BYTES + "02");
        assertBytes(new FailoverCommand.MarkWorking(1, BNG), "be01" + BNG_BYTES);
        assertBytes(
                new ExpiryCommand.QueueRestart(new SessionCommand.EndBngSessions(1, BNG, false, 2, 3, 4, true), 5),
                "9001" + BNG_BYTES + "000203040105");
        assertBytes(new ExpiryCommand.ContinueRestarts(5), "9105");
        assertBytes(new RecordBackup(1, RecordBackup.UNCHANGED), "860000000000000001ffffffffffffffff");
        assertBytes(new DismissCollisions(1, 2), "850102");
    }
}
