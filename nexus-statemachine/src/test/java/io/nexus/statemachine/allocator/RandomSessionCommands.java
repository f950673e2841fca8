package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Generates seeded RADIUS traffic for the command log fixture. Most reports continue a recent login; the others change
 * its BNG, line, session id or address. There are few names of each kind, so that sessions collide.
 */
public final class RandomSessionCommands {
    private static final List<Bng> BNGS = List.of(
            new Bng("g0", "192.0.2.1", "", "192.0.2.1"),
            new Bng("g1", "", "2001:db8::1", "192.0.2.9"),
            new Bng("", "192.0.2.1", "", ""),
            new Bng("g0", "192.0.2.2", "", "192.0.2.1"),
            Bng.named("g0"));
    private static final List<AccessLine> LINES = List.of(
            new AccessLine(1, 0, 0, 0, 2, 0),
            new AccessLine(1, 7, 8, 0, 3, 0),
            new AccessLine(2, 0, 0, 0, 2, 5),
            new AccessLine(0, 0, 0, 4, 0, 5),
            AccessLine.UNKNOWN);
    private static final byte[] DUID = {0, 3, 0, 1, 0, 0, 0, 0, 0, 1};

    private final SplittableRandom random;
    private final List<Session> sessions = new ArrayList<>();

    private record Session(int instance, Identity holder, LoginAttempt attempt, Prefix address, long unit) {}

    public RandomSessionCommands(SplittableRandom random) {
        this.random = random;
    }

    /** Notes a successful login, so that later commands refer to it. */
    public void accepted(SessionCommand.Login login, Allocation lease) {
        sessions.add(new Session(lease.instance(), lease.holder(), login.attempt(), lease.prefix(), lease.unit()));
    }

    /** Returns a new login to the pool, or a command for a recent login to any pool. */
    public Command next(int instance, long nowMillis) {
        if (sessions.isEmpty() || random.nextInt(3) == 0) {
            return oneIn(8) ? importedLease(instance) : login(instance);
        }
        Session session = recent();
        Bng bng = session.attempt.bng();
        return switch (random.nextInt(16)) {
            case 0, 1 ->
                new SessionCommand.RollBackLogin(
                        session.instance, session.holder.subscriber(), session.attempt.attempt());
            case 2 -> new SessionCommand.FindBngs(session.instance, any(BNGS));
            case 3 ->
                new SessionCommand.EndBngSessions(
                        session.instance,
                        bng,
                        oneIn(3),
                        nowMillis - random.nextInt(3_000),
                        random.nextInt(3),
                        0,
                        false);
            default -> report(session, oneIn(4) ? sessionId() : session.attempt.sessionId(), nowMillis);
        };
    }

    /** Returns the command with the random timing of feature level 2 or 3. Some reports become heartbeats. */
    public Command atLevel(int level, Command command, long nowMillis) {
        if (command instanceof SessionCommand.Login login) {
            LoginAttempt a = login.attempt();
            return new SessionCommand.Login(
                    login.step(),
                    new LoginAttempt(
                            a.binding(),
                            a.bng(),
                            a.sessionId(),
                            a.login(),
                            a.attempt(),
                            a.leaseSeconds(),
                            a.rejectsSecondLine(),
                            level,
                            false,
                            List.of()));
        }
        long eventMillis = random.nextBoolean() ? 0 : nowMillis + random.nextInt(-100_000, 100_000);
        if (command instanceof SessionCommand.Report report) {
            SessionReport r = report.report();
            if (random.nextInt(10) == 0) {
                return new ExpiryCommand.RelayHeartbeat(
                        report.instance(),
                        r.bng(),
                        new Heartbeat(random.nextInt(9_000), 100_000, random.nextBoolean(), random.nextBoolean()),
                        null);
            }
            ReportTiming timing = new ReportTiming(
                            random.nextInt(4) == 0 ? random.nextInt(200_000) : 0,
                            eventMillis,
                            random.nextBoolean(),
                            level)
                    .via("n" + random.nextInt(2), random.nextBoolean());
            SessionReport timed = new SessionReport(
                    r.flags(),
                    r.subscriber(),
                    r.bng(),
                    r.line(),
                    r.attachment(),
                    r.sessionId(),
                    r.parentId(),
                    r.login(),
                    r.links(),
                    r.beganAtMillis(),
                    r.sessionKey(),
                    timing);
            return new SessionCommand.Report(
                    report.instance(),
                    timed,
                    report.named(),
                    report.taggedUnit(),
                    report.namesOthers(),
                    report.isOutdated(),
                    report.leaseSeconds());
        }
        if (!(command instanceof SessionCommand.EndBngSessions end)) {
            return command;
        }
        SessionCommand.EndBngSessions part = new SessionCommand.EndBngSessions(
                end.instance(),
                end.bng(),
                end.isUnbound(),
                end.restartedAtMillis(),
                end.fromUnit(),
                eventMillis,
                level == FeatureLevel.LEVEL_3 && random.nextBoolean());
        return level == FeatureLevel.LEVEL_3 && random.nextBoolean() ? new ExpiryCommand.QueueRestart(part, 1) : part;
    }

    /** Returns a lease that an import from a DHCP server creates, under an identity that no login would choose. */
    private Command importedLease(int instance) {
        Identity holder = new Identity(subscriber(), oneIn(2) ? new byte[0] : DUID, 1);
        return new Command.Allocate(instance, holder, TestSegment.NO_MAC, null, null, 600, new Attachment("", "c0"));
    }

    private Command login(int instance) {
        Bng bng = any(BNGS);
        AccessLine line = any(LINES);
        String subscriber = subscriber();
        Identity holder = oneIn(3) ? line.identity(subscriber, bng, 0) : Identity.of(subscriber);
        Attachment attachment = attachment(bng);
        byte[] mac = oneIn(2) ? TestSegment.NO_MAC : new byte[] {0, 0, 0, 0, 0, (byte) line.mac()};
        BindingCommand.GroupView group = new BindingCommand.GroupView(10, 0, List.of(instance));
        Command step = switch (random.nextInt(8)) {
            case 0 -> new Command.Offer(instance, holder, mac, null, 30, attachment);
            case 1 -> new BindingCommand.TakeBinding(group, instance, false, holder, mac, null, null, 300, attachment);
            case 2 ->
                new BindingCommand.KeepBinding(
                        instance,
                        1 + 2 * random.nextInt(4),
                        true,
                        random.nextLong(),
                        false,
                        holder,
                        mac,
                        null,
                        300,
                        attachment);
            default -> new Command.Allocate(instance, holder, mac, null, AllocType.SESSION, 300, attachment);
        };
        LeaseUsage.Binding binding = new LeaseUsage.Binding(line, 1 + random.nextInt(2), oneIn(2), 60, 0);
        String sessionId = oneIn(3) ? "" : sessionId();
        return new SessionCommand.Login(
                step,
                new LoginAttempt(
                        binding,
                        bng,
                        sessionId,
                        random.nextInt(50),
                        random.nextLong(),
                        300,
                        oneIn(5),
                        FeatureLevel.LEVEL_1,
                        false,
                        List.of()));
    }

    private Command report(Session session, String sessionId, long nowMillis) {
        LoginAttempt attempt = session.attempt;
        Set<Flag> flags = EnumSet.noneOf(Flag.class);
        for (Flag flag : EnumSet.range(Flag.STOP, Flag.CONTINUED)) { // those of feature level 1
            if (oneIn(flag == Flag.STOP ? 3 : 10)) {
                flags.add(flag);
            }
        }
        Bng bng = oneIn(5) ? any(BNGS) : attempt.bng();
        boolean isInBundle = oneIn(4);
        SessionReport report = new SessionReport(
                flags,
                oneIn(8) ? subscriber() : session.holder.subscriber(),
                bng,
                oneIn(5) ? any(LINES) : attempt.line(),
                attachment(bng),
                sessionId,
                isInBundle ? sessionId() : "",
                oneIn(2) ? 0 : attempt.login(),
                isInBundle ? random.nextInt(3) : 0,
                nowMillis - random.nextInt(60_000),
                sessionId.isEmpty() ? 0 : ((long) sessionId.hashCode() << 32) | BNGS.indexOf(bng),
                null);
        List<Prefix> named = oneIn(3) ? List.of() : List.of((oneIn(5) ? recent() : session).address);
        long tagged = oneIn(3) ? session.unit : SessionCommand.Report.NO_UNIT;
        return new SessionCommand.Report(session.instance, report, named, tagged, oneIn(10), oneIn(10), 300);
    }

    private Session recent() {
        return sessions.get(sessions.size() - 1 - random.nextInt(Math.min(sessions.size(), 5)));
    }

    private Attachment attachment(Bng bng) {
        return new Attachment(bng.name().isEmpty() ? bng.ipv4() : bng.name(), oneIn(3) ? "c" + random.nextInt(2) : "");
    }

    private String subscriber() {
        if (oneIn(8)) {
            return "00:00:00:00:00:01";
        }
        return "s" + random.nextInt(4) + (oneIn(8) ? "@isp.example" : "");
    }

    private String sessionId() {
        return "a" + random.nextInt(8);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T any(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
