package io.nexus.statemachine.compat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LastResort;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SentNames;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.model.TrafficCounters;
import io.nexus.statemachine.storage.IndexRule;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The attributes that a BNG sends for one session. A workload sets the fields, and the methods apply the commands that a
 * node would propose for the session's packets. {@link LoginAttempt}, {@link SessionReport} and
 * {@link SessionCommand.Report} define the fields.
 */
final class RadiusSession implements Cloneable {
    static final Bng BNG_1 = new Bng("bng-1", "192.0.2.1", "", "192.0.2.1");
    static final Bng BNG_1_VIA_PROXY = new Bng("bng-1", "192.0.2.1", "", "192.0.2.9");
    static final Bng BNG_2 = new Bng("bng-2", "", "2001:db8::2", "2001:db8::2");

    /** The IAID of a user name's second line. Lower ones mark imported leases. */
    static final int SECOND_LINE = 5_000;

    private final CommandScript script;

    int featureLevel = HighestLevels.CLUSTER;
    int pool;
    Identity holder;
    Bng bng = BNG_1;
    AccessLine line = AccessLine.UNKNOWN;
    String circuit = "";
    String id;
    long login;
    long leaseSeconds = 180;

    boolean loginHasId = true;
    boolean rejectsSecondLine;
    boolean takesOver;
    boolean hasIpv4 = true;
    long leaseSecondsMin;
    Prefix requested;

    String parentId = "";
    int links;
    Set<Flag> flags = Set.of();
    List<Prefix> addresses = List.of();
    long unit = SessionCommand.Report.NO_UNIT;
    boolean namesAddresses = true;
    boolean namesOthers;
    boolean echoesClass;
    boolean hasTimestamp = true;
    long clockOffsetMillis;
    long delayMillis;
    String path = "n1";
    boolean isCopy;
    SentNames sentNames = SentNames.NONE;
    long beganAtMillis;

    private long attempt;

    RadiusSession(CommandScript script, int pool, String userName, String id) {
        this.script = script;
        this.pool = pool;
        this.holder = Identity.of(userName);
        this.id = id;
        beganAtMillis = script.nowMillis();
    }

    RadiusSession copy() {
        try {
            return (RadiusSession) clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a session of the same line that begins now. */
    RadiusSession next(String nextId) {
        RadiusSession next = copy();
        next.id = nextId;
        next.beganAtMillis = script.nowMillis();
        return next;
    }

    /** Returns a new session that names the same addresses under another user name. */
    RadiusSession ofOtherUser() {
        RadiusSession other = next("other");
        other.holder = Identity.of("john");
        return other;
    }

    void set(LineComponent component, long value) {
        line = component.replace(line, value);
    }

    /** Makes the reports carry a Class attribute that names this login, and no lease of the pool. */
    void echoClass(long classLogin) {
        echoesClass = true;
        login = classLogin;
        unit = SessionCommand.Report.NO_UNIT;
    }

    /** Gives the user name further leases without RADIUS. More than {@link IndexRule#CROWDED_ROWS} make it crowded. */
    void addLeasesOfName(int count) {
        script.applyMany(
                count,
                i -> new Command.Allocate(
                        pool,
                        new Identity(holder.subscriber(), new byte[0], 6_000 + i),
                        new byte[0],
                        null,
                        null,
                        300,
                        Attachment.NONE));
    }

    void useIaid(int iaid) {
        holder = new Identity(holder.subscriber(), new byte[0], iaid);
    }

    Outcome logIn() {
        return logIn(allocation(AllocType.SESSION));
    }

    Outcome logIn(Command step) {
        beganAtMillis = script.nowMillis();
        return acquire(loginCommand(step));
    }

    /** Logs in with an offer of 30 seconds, which may take a suspect address if the pool has no other. */
    void logInWithOffer() {
        beganAtMillis = script.nowMillis();
        acquire(new LastResort(loginCommand(new Command.Offer(pool, holder, mac(), requested, 30, attachment()))));
    }

    /** Authenticates the session again by its address. Below feature level 5, a node proposes that as a login without a session id. */
    void renew() {
        loginHasId = false;
        SessionCommand.Login plain = (SessionCommand.Login) loginCommand(allocation(AllocType.SESSION));
        LoginAttempt a = plain.attempt();
        acquire(
                featureLevel < FeatureLevel.LEVEL_5
                        ? plain
                        : new SessionCommand.Login(
                                plain.step(),
                                new LoginAttempt(
                                        a.binding(),
                                        bng,
                                        "",
                                        login,
                                        attempt,
                                        leaseSeconds,
                                        rejectsSecondLine,
                                        a.featureLevel(),
                                        a.takesOver(),
                                        List.of(id))));
    }

    Command loginCommand(Command step) {
        attempt = script.lastCommandId() + 1;
        LeaseUsage.Binding binding = new LeaseUsage.Binding(line, 1, hasIpv4, leaseSecondsMin, 0);
        int level = Math.max(Math.min(featureLevel, HighestLevels.LOGIN), line.requiredFeatureLevel());
        return new SessionCommand.Login(
                step,
                new LoginAttempt(
                        binding,
                        bng,
                        loginHasId ? id : "",
                        login,
                        attempt,
                        leaseSeconds,
                        rejectsSecondLine,
                        level,
                        takesOver && !rejectsSecondLine && level >= FeatureLevel.LEVEL_3,
                        List.of()));
    }

    /** Applies a command that allocates. If it succeeds, later reports name its address. */
    Outcome acquire(Command command) {
        Outcome outcome = script.apply(command);
        if (outcome instanceof Outcome.Accepted accepted
                && !accepted.allocations().isEmpty()) {
            addresses = List.of(accepted.allocations().get(0).prefix());
            unit = accepted.allocations().get(0).unit();
        }
        return outcome;
    }

    Command.Allocate allocation(AllocType type) {
        return new Command.Allocate(
                pool, holder, mac(), requested, type, type == AllocType.PERMANENT ? 0 : leaseSeconds, attachment());
    }

    /** Gets a lease through the API. */
    void allocate() {
        acquire(allocation(AllocType.SESSION));
    }

    void release() {
        script.apply(new Command.Release(pool, holder, null, 0, ""));
    }

    void rollBack() {
        script.apply(new SessionCommand.RollBackLogin(pool, holder.subscriber(), attempt));
    }

    void start() {
        script.apply(report(false, false));
    }

    Outcome update() {
        return script.apply(report(true, false));
    }

    void stop() {
        script.apply(report(false, true));
    }

    /** Applies an Accounting-On of the session's BNG. */
    void restartBng(boolean isUnbound) {
        script.apply(bngRestart(isUnbound, false));
    }

    SessionCommand.EndBngSessions bngRestart(boolean isUnbound, boolean isDoubtful) {
        return new SessionCommand.EndBngSessions(
                pool, bng, isUnbound, script.nowMillis() - delayMillis, 0, eventMillis(), isDoubtful);
    }

    /** Tells the pool that another session of the BNG has reported in another pool, after an interval of a minute. */
    void relayHeartbeat() {
        relayHeartbeat(pool, new Heartbeat(0, 60_000, false, false));
    }

    void relayHeartbeat(int targetPool, Heartbeat heartbeat) {
        script.accept(new ExpiryCommand.RelayHeartbeat(
                targetPool, bng, heartbeat, featureLevel < FeatureLevel.LEVEL_3 ? null : path));
    }

    byte[] mac() {
        return line.mac() == 0 ? new byte[0] : new byte[] {0, 0, 0, 0, 0, (byte) line.mac()};
    }

    Attachment attachment() {
        return new Attachment(bng.name().isEmpty() ? bng.describe() : bng.name(), circuit);
    }

    Command report(boolean isUpdate, boolean isStop) {
        SessionReport report = new SessionReport(
                flags.stream()
                        .filter(flag -> flag != Flag.HAS_LOGIN_AT_BNG || featureLevel >= FeatureLevel.LEVEL_3)
                        .collect(Collectors.toSet()),
                holder.subscriber(),
                bng,
                line,
                attachment(),
                id,
                parentId,
                echoesClass ? login : 0,
                links,
                beganAtMillis,
                id.isEmpty() ? 0 : (long) (bng.name() + id).hashCode() << Integer.SIZE,
                featureLevel == FeatureLevel.LEVEL_1 ? null : timing(isUpdate));
        return new SessionCommand.Report(
                pool,
                isStop ? report.with(Flag.STOP) : report,
                namesAddresses ? addresses : List.of(),
                echoesClass ? unit : SessionCommand.Report.NO_UNIT,
                namesOthers,
                delayMillis > leaseSeconds * 1_000,
                leaseSeconds);
    }

    private ReportTiming timing(boolean isUpdate) {
        return new ReportTiming(delayMillis, eventMillis(), isUpdate, Math.min(featureLevel, HighestLevels.REPORT))
                .via(path, isCopy)
                .withNames(sentNames)
                .withCounters(
                        isUpdate && featureLevel >= FeatureLevel.LEVEL_6
                                ? new TrafficCounters(1_790_000_000L, 1L << 40, 7)
                                : TrafficCounters.NONE);
    }

    private long eventMillis() {
        return hasTimestamp && featureLevel > FeatureLevel.LEVEL_1
                ? script.nowMillis() - delayMillis + clockOffsetMillis
                : 0;
    }
}
