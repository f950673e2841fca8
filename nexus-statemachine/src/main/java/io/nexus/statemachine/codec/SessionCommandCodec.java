package io.nexus.statemachine.codec;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import io.nexus.statemachine.command.SessionCommand.FindBngs;
import io.nexus.statemachine.command.SessionCommand.Login;
import io.nexus.statemachine.command.SessionCommand.Report;
import io.nexus.statemachine.command.SessionCommand.RollBackLogin;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SentNames;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.model.SessionRuleLevel;
import io.nexus.statemachine.model.TrafficCounters;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Encodes {@link SessionCommand}. */
final class SessionCommandCodec {
    static final int LOGIN = 100;
    static final int ROLL_BACK_LOGIN = 101;
    static final int REPORT = 102;
    static final int FIND_BNGS = 103;
    static final int END_BNG_SESSIONS = 104;

    // The forms of feature level 2.
    static final int LOGIN_2 = 105;
    static final int REPORT_2 = 106;
    static final int END_BNG_SESSIONS_2 = 107;

    // The forms of feature level 3.
    static final int LOGIN_3 = 116;
    static final int REPORT_3 = 117;
    static final int END_BNG_SESSIONS_3 = 119;
    static final int LOGIN_4 = 162;
    static final int REPORT_4 = 163;

    /** A login of feature level 4, followed by the ids of the sessions that it renews. Needs feature level 5. */
    static final int RENEWAL = 172;

    // The types by feature level, from level 1.
    private static final List<Integer> LOGINS = List.of(LOGIN, LOGIN_2, LOGIN_3, LOGIN_4, RENEWAL);
    private static final List<Integer> REPORTS = List.of(REPORT, REPORT_2, REPORT_3, REPORT_4);

    // The flags of a report's timing.
    private static final int IS_COPY = 0x01;
    private static final int HAS_NAMES = 0x02;
    private static final int HAS_COUNTERS = 0x04;

    private static final Flag[] FLAGS = Flag.values();

    private SessionCommandCodec() {}

    static void write(ByteWriter writer, SessionCommand command) {
        boolean isLevel1 = command.requiredFeatureLevel() == FeatureLevel.LEVEL_1;
        if (command instanceof Login login) {
            writeAttempt(writer.u8(LOGINS.get(login.requiredFeatureLevel() - 1)), login.attempt());
            CommandCodec.write(writer, login.step());
        } else if (command instanceof RollBackLogin rollback) {
            writer.u8(ROLL_BACK_LOGIN)
                    .vint31(rollback.instance())
                    .string(rollback.subscriber())
                    .u64(rollback.attempt());
        } else if (command instanceof Report report) {
            ReportTiming timing = report.report().timing();
            writeReport(
                    writer.u8(timing == null ? REPORT : REPORTS.get(timing.featureLevel() - 1))
                            .vint31(report.instance()),
                    report.report());
            if (timing != null) {
                writer.vint(timing.ageMillis()).vint(timing.eventMillis()).bool(timing.isUpdate());
                if (timing.featureLevel() >= FeatureLevel.LEVEL_3) {
                    writer.string(timing.path())
                            .u8((timing.isCopy() ? IS_COPY : 0)
                                    | (timing.names().isEmpty() ? 0 : HAS_NAMES)
                                    | (timing.counters().isNone() ? 0 : HAS_COUNTERS));
                    if (!timing.names().isEmpty()) {
                        LeaseUsageCodec.writeNames(writer, timing.names());
                    }
                    if (!timing.counters().isNone()) {
                        LeaseUsageCodec.writeCounters(writer, timing.counters());
                    }
                }
            }
            ListCodec.write(writer, report.named(), PrefixCodec::write);
            writer.svint(report.taggedUnit())
                    .bool(report.namesOthers())
                    .bool(report.isOutdated())
                    .vint(report.leaseSeconds());
        } else if (command instanceof FindBngs find) {
            LeaseUsageCodec.writeBng(writer.u8(FIND_BNGS).vint31(find.instance()), find.like());
        } else {
            EndBngSessions end = (EndBngSessions) command;
            LeaseUsageCodec.writeBng(
                    writer.u8(isLevel1 ? END_BNG_SESSIONS : end.isDoubtful() ? END_BNG_SESSIONS_3 : END_BNG_SESSIONS_2)
                            .vint31(end.instance()),
                    end.bng());
            writer.bool(end.isUnbound()).vint(end.restartedAtMillis()).vint(end.fromUnit());
            if (!isLevel1) {
                writer.vint(end.eventMillis());
            }
        }
    }

    static Command read(int type, ByteReader reader) {
        return switch (type) {
            case LOGIN, LOGIN_2, LOGIN_3, LOGIN_4, RENEWAL -> readLogin(reader, type);
            case ROLL_BACK_LOGIN -> new RollBackLogin(reader.vint31(), reader.string(), reader.u64());
            case REPORT, REPORT_2, REPORT_3, REPORT_4 ->
                new Report(
                        reader.vint31(),
                        readReport(reader, REPORTS.indexOf(type) + 1),
                        ListCodec.read(reader, PrefixCodec.BYTES_MIN, PrefixCodec::read),
                        reader.svint(),
                        reader.bool(),
                        reader.bool(),
                        reader.vint());
            case FIND_BNGS -> new FindBngs(reader.vint31(), LeaseUsageCodec.readBng(reader));
            default -> readEnd(type, reader);
        };
    }

    private static EndBngSessions readEnd(int type, ByteReader reader) {
        EndBngSessions end = new EndBngSessions(
                reader.vint31(),
                LeaseUsageCodec.readBng(reader),
                reader.bool(),
                reader.vint(),
                reader.vint(),
                type == END_BNG_SESSIONS ? 0 : reader.vint(),
                type == END_BNG_SESSIONS_3);
        if (type == END_BNG_SESSIONS_2 && end.eventMillis() == 0) {
            throw reader.malformed("a restart without an event time has the type of feature level 2");
        }
        return end;
    }

    private static void writeAttempt(ByteWriter writer, LoginAttempt attempt) {
        LeaseUsageCodec.writeBinding(writer, attempt.binding());
        LeaseUsageCodec.writeBng(writer, attempt.bng());
        writer.string(attempt.sessionId())
                .u64(attempt.login())
                .u64(attempt.attempt())
                .vint(attempt.leaseSeconds())
                .u8(
                        attempt.rejectsSecondLine()
                                ? IspEntryCodec.REJECT
                                : attempt.takesOver() ? IspEntryCodec.TAKE_OVER : 0);
        if (attempt.isRenewal()) {
            ListCodec.write(writer, attempt.renewedIds(), ByteWriter::string);
        }
    }

    private static Login readLogin(ByteReader reader, int type) {
        LeaseUsage.Binding binding = LeaseUsageCodec.readBinding(reader);
        Bng bng = LeaseUsageCodec.readBng(reader);
        String sessionId = reader.string();
        long login = reader.u64();
        long number = reader.u64();
        long leaseSeconds = reader.vint();
        int secondLine = reader.vint(IspEntryCodec.TAKE_OVER);
        List<String> renewedIds = type == RENEWAL ? ListCodec.read(reader, 1, ByteReader::string) : List.of();
        if (type == RENEWAL && renewedIds.isEmpty()) {
            throw reader.malformed("a renewal names no session");
        }
        LoginAttempt attempt = new LoginAttempt(
                binding,
                bng,
                sessionId,
                login,
                number,
                leaseSeconds,
                secondLine == IspEntryCodec.REJECT,
                SessionRuleLevel.of(LOGINS.indexOf(type) + 1),
                secondLine == IspEntryCodec.TAKE_OVER,
                renewedIds);
        int step = reader.u8();
        if (LOGINS.contains(step)
                || step == DedupCodec.ONCE
                || DedupCodec.isRetry(step)
                || step == DedupCodec.LAST_RESORT) { // bounds the recursion
            throw reader.malformed("A login cannot wrap command type " + step);
        }
        return new Login(CommandCodec.read(step, reader), attempt);
    }

    private static void writeReport(ByteWriter writer, SessionReport report) {
        int flags = 0;
        for (Flag flag : FLAGS) {
            flags |= report.is(flag) ? 1 << flag.ordinal() : 0;
        }
        writer.vint31(flags).string(report.subscriber());
        LeaseUsageCodec.writeBng(writer, report.bng());
        LeaseUsageCodec.writeLine(writer, report.line());
        AllocationCodec.writeAttachment(writer, report.attachment());
        writer.string(report.sessionId())
                .string(report.parentId())
                .u64(report.login())
                .vint31(report.links())
                .vint(report.beganAtMillis())
                .u64(report.sessionKey());
    }

    private static SessionReport readReport(ByteReader reader, int featureLevel) {
        int known = featureLevel < FeatureLevel.LEVEL_3 ? Flag.HAS_LOGIN_AT_BNG.ordinal() : FLAGS.length;
        int bits = reader.vint((1 << known) - 1);
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        for (Flag flag : FLAGS) {
            if ((bits & 1 << flag.ordinal()) != 0) {
                flags.add(flag);
            }
        }
        return new SessionReport(
                flags,
                reader.string(),
                LeaseUsageCodec.readBng(reader),
                LeaseUsageCodec.readLine(reader),
                AllocationCodec.readAttachment(reader),
                reader.string(),
                reader.string(),
                reader.u64(),
                reader.vint31(),
                reader.vint(),
                reader.u64(),
                featureLevel == FeatureLevel.LEVEL_1 ? null : readTiming(reader, featureLevel));
    }

    private static ReportTiming readTiming(ByteReader reader, int featureLevel) {
        ReportTiming timing = new ReportTiming(reader.vint(), reader.vint(), reader.bool(), featureLevel);
        if (featureLevel < FeatureLevel.LEVEL_3) {
            return timing;
        }
        String path = reader.string();
        int flags = reader.vint(IS_COPY | HAS_NAMES | HAS_COUNTERS);
        return timing.via(path, (flags & IS_COPY) != 0)
                .withNames((flags & HAS_NAMES) != 0 ? LeaseUsageCodec.readNames(reader) : SentNames.NONE)
                .withCounters(
                        (flags & HAS_COUNTERS) != 0 ? LeaseUsageCodec.readCounters(reader) : TrafficCounters.NONE);
    }

    static boolean isLogin(int type) {
        return LOGINS.contains(type);
    }
}
