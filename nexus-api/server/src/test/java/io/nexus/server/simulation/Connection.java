package io.nexus.server.simulation;

import io.nexus.statemachine.model.LeaseUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One PPP or IPoE connection from its Access-Accept to its end. It uses all its addresses for that whole time, while its
 * accounting sessions start and stop as the BNG's profile says.
 */
final class Connection {
    static final int STOP_BUFFER_MILLIS_MAX = 400_000;

    private static final int SESSIONS_MAX = 3;
    private static final int DEFAULT_INTERVAL_SECONDS = 60;

    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final AccessLine line;
    private final Login login;
    private final Answer accept;
    private final Map<String, String> addresses;
    /** The addresses that the router has asked for, and that reports may name. */
    private final Map<String, String> requested;

    private final List<AccountingSession> sessions = new ArrayList<>();
    private final List<AccountingSession> opened = new ArrayList<>();
    private final Map<String, String> changedAttributes = new TreeMap<>();
    private final long sinceMillis;
    /** The interval from the subscriber's profile, which overrides any other; 0 for none. */
    final long ownIntervalMillis;

    private long acknowledgedMillis = Long.MAX_VALUE;

    private boolean up = true;

    private int links;
    private int keepAlivesInFlight;

    Connection(Run run, AccessLine line, Login login, Answer accept) {
        this.run = run;
        this.loop = run.loop();
        this.random = line.random;
        this.line = line;
        this.login = login;
        this.accept = accept;
        this.addresses = accept.addresses();
        this.requested = new TreeMap<>(addresses);
        if (addresses.size() == 2 && run.meets(random, Hazard.UNUSED_PREFIXES, 0.7)) {
            run.trace().reached(Scenario.PREFIX_NEVER_REQUESTED);
            requested.remove(Answer.PREFIX);
        }
        this.sinceMillis = loop.now();
        this.ownIntervalMillis =
                run.model().isImpatient() && random.chance(0.2) ? random.oneOf(List.of(60_000, 140_000, 300_000)) : 0;
    }

    AccessLine line() {
        return line;
    }

    Bng bng() {
        return login.bng();
    }

    Map<String, String> addresses() {
        return addresses;
    }

    long sinceMillis() {
        return sinceMillis;
    }

    Login login() {
        return login;
    }

    /** The attributes of the reports to which a re-authentication has given a new value. */
    Map<String, String> changedAttributes() {
        return changedAttributes;
    }

    /** Notes that Nexus has answered a report. */
    void acknowledge() {
        acknowledgedMillis = Math.min(acknowledgedMillis, loop.now());
    }

    boolean reports(String address) {
        return sessions.stream()
                .anyMatch(session -> session.named("Interim-Update").containsValue(address));
    }

    boolean hasHadSession(String id) {
        return opened.stream().anyMatch(session -> session.id().equals(id));
    }

    /** Returns the ids of the running sessions. */
    Stream<String> sessionIds() {
        return sessions.stream().map(AccountingSession::id);
    }

    boolean hasSession(String id) {
        return sessions.stream().anyMatch(session -> session.id().equals(id));
    }

    boolean wasAcknowledgedBefore(long millis) {
        return acknowledgedMillis < millis;
    }

    /** True if neither the login nor a report may have shown the parent session, and its services look like main sessions. */
    private boolean mayShowOnlyUnmarkedServices() {
        BngProfile profile = bng().profile;
        return profile.sessions() == BngProfile.Sessions.SERVICES
                && !profile.vendor().marksServices()
                && !profile.sessionIdInLogin()
                && !sessions.get(0).isAcknowledged();
    }

    /** How many links the bundle has had; 0 without multilink. */
    int links() {
        return links;
    }

    long intervalMillis() {
        if (ownIntervalMillis != 0) {
            return ownIntervalMillis;
        }
        String seconds = accept.attributes().get("Acct-Interim-Interval");
        return bng().intervalMillis(1_000L * (seconds == null ? DEFAULT_INTERVAL_SECONDS : Integer.parseInt(seconds)));
    }

    void keepAliveSent() {
        keepAlivesInFlight++;
    }

    void keepAliveFinished() {
        keepAlivesInFlight--;
    }

    void start() {
        bng().rememberAddress(line, addresses.get(Answer.IPV4));
        switch (bng().profile.sessions()) {
            case SINGLE, SERVICES -> open(login, accept, login.sessionId(), Map.of(), requested);
            case MULTILINK -> openLink(login, accept, login.sessionId());
            case PER_FAMILY -> {
                String first = random.oneOf(List.copyOf(requested.keySet()));
                open(login, accept, login.sessionId(), Map.of(), Map.of(first, addresses.get(first)));
            }
        }
        changeLater();
        if (intervalMillis() > run.isp().longestLeaseMillis()) {
            run.trace().reached(Scenario.INTERVAL_LONGER_THAN_LEASE);
        }
    }

    private void changeLater() {
        loop.after(random.between(1, random.chance(0.4) ? 2_000 : 120_000), () -> {
            if (up && !line.isRetired()) {
                change();
                if (run.meets(random, Hazard.REAUTHENTICATION, 0.15)) {
                    reauthenticate();
                }
                changeLater();
            }
        });
    }

    /** Starts or stops one accounting session while the connection stays up. */
    private void change() {
        boolean starts = sessions.size() == 1 || (sessions.size() < SESSIONS_MAX && random.chance(0.3));
        switch (bng().profile.sessions()) {
            case SINGLE -> {}
            case SERVICES -> {
                boolean looksLikeBundle = opened.stream().skip(1).anyMatch(service -> !service.hasStopArrived())
                        && mayShowOnlyUnmarkedServices();
                if (starts && !looksLikeBundle) {
                    String id = bng().newSessionId();
                    open(login, accept, id, bng().profile.vendor().service(login.sessionId(), id), requested);
                } else if (sessions.size() > 1) {
                    run.trace().reached(Scenario.SERVICE_SESSION_STOPPED);
                    stop(sessions.remove(random.between(1, sessions.size() - 1)));
                }
            }
            case PER_FAMILY -> {
                if (sessions.size() == 1) {
                    openOtherFamily();
                } else {
                    stopSibling(Scenario.FAMILY_SESSION_STOPPED);
                }
            }
            case MULTILINK -> {
                if (starts) {
                    addLink();
                } else {
                    stopSibling(Scenario.FIRST_LINK_STOPPED);
                }
            }
        }
    }

    /** The BNG authenticates the first session again, and keeps its addresses whatever the answer is. */
    private void reauthenticate() {
        String named = bng().profile.namesAddressInLogin() ? addresses.get(Answer.IPV4) : null;
        boolean isRecognizable =
                bng().profile.sessionIdInLogin() || login.visible().identifiesLine() || leadsToSession(named);
        if (!isRecognizable || links > 0 || !sessions.get(0).id().equals(login.sessionId())) {
            return;
        }
        if (bng().profile.sessionIdInLogin() && random.chance(0.5)) {
            line.changePlan();
            changedAttributes.put(Bng.REMOTE_ID, line.remoteId());
        }
        Map<String, String> port = new TreeMap<>(login.port());
        changedAttributes.forEach(port::replace);
        if (bng().profile.namesAddressInLogin() && bng().profile.nasPort() == BngProfile.NasPort.CONNECTION) {
            port.put("NAS-Port", Long.toString(loop.now() % Integer.MAX_VALUE)); // RouterOS numbers each request
        }
        Login again = login.repeatedAt(loop.now(), port, named);
        if (!changedAttributes.isEmpty()
                && loop.now() - sinceMillis <= run.faults().lagMillisMax()) {
            line.doubt(Exemption.REPLICA_LAG); // a node that lacks the login answers with another Class
        }
        keepAliveSent();
        line.request(bng(), again.accessRequest(), Packet.Delivery.UNRELIABLE, 0, answer -> {
            keepAliveFinished();
            if (addresses.size() < run.isp().families()
                    || (answer != null
                            && !addresses
                                    .values()
                                    .containsAll(answer.addresses().values()))) {
                line.doubt(Exemption.UNUSED_GRANT);
            }
            if (up && answer != null && sessions.get(0).id().equals(login.sessionId())) {
                run.publish(observer -> observer.reauthenticated(this, again, answer));
                if (answer.addresses().equals(addresses)
                        && answer.attributes().containsKey("Class")
                        && random.chance(0.5)) {
                    changedAttributes.put("Class", answer.attributes().get("Class"));
                }
            }
        });
    }

    /** True if Nexus can find the session by this address, which must lie in a pool and be passed on by FreeRADIUS. */
    private boolean leadsToSession(@Nullable String address) {
        return address != null
                && !address.startsWith(Isp.STATIC_OUTSIDE_POOLS)
                && !run.isp().releasedConfiguration();
    }

    private void openOtherFamily() {
        Map<String, String> other = new TreeMap<>(requested);
        other.keySet().removeAll(sessions.get(0).addresses().keySet());
        if (!other.isEmpty()) {
            open(login, accept, bng().newSessionId(), Map.of(), other);
        }
    }

    /** A further link either shares the login, or logs in on a line of its own; the bundle keeps its addresses. */
    private void addLink() {
        boolean namesAddresses = bng().profile.addresses() == BngProfile.Addresses.ALL;
        if (!namesAddresses || random.chance(0.6)) {
            openLink(login, accept, bng().newSessionId());
            return;
        }
        Login own = Login.of(run, line, bng(), links);
        line.doubt(Exemption.UNUSED_GRANT);
        line.request(bng(), own.accessRequest(), Packet.Delivery.UNRELIABLE, 0, answer -> {
            line.doubt(Exemption.UNUSED_GRANT);
            if (up && answer != null && answer.refusal() == null) {
                run.trace().reached(Scenario.LINK_WITH_OWN_LOGIN);
                line.change();
                openLink(own, answer, own.sessionId());
            }
        });
    }

    private void openLink(Login of, Answer accepted, String id) {
        links++;
        open(of, accepted, id, Map.of("Acct-Multi-Session-Id", "M" + login.sessionId()), requested);
    }

    private void stopSibling(Scenario ifFirst) {
        AccountingSession stopping = random.oneOf(sessions);
        if (sessions.stream().anyMatch(other -> !other.equals(stopping) && other.isAcknowledged())) {
            if (stopping.id().equals(login.sessionId())) {
                run.trace().reached(ifFirst);
            }
            sessions.remove(stopping);
            stop(stopping);
        }
    }

    private void open(Login of, Answer accepted, String id, Map<String, String> marks, Map<String, String> accounted) {
        BngProfile profile = bng().profile;
        Map<String, String> attributes = new TreeMap<>(of.port());
        attributes.put("Acct-Session-Id", id);
        if (profile.vendor() == Vendor.SR_OS) {
            run.trace().reached(Scenario.REPORT_WITH_QUEUE_INSTANCE);
            attributes.put("Acct-Multi-Session-Id", "Q" + login.sessionId());
        }
        marks.forEach((name, value) -> attributes.merge(
                name, value, (old, added) -> name.equals("Cisco-AVPair") ? old + Packet.NEXT_VALUE + added : added));
        switch (profile.userName()) {
            case AS_LOGIN -> attributes.put("User-Name", of.userName());
            case WITHOUT_REALM -> attributes.put("User-Name", of.userName().replaceAll("@.*", ""));
            case REPLACED -> attributes.put("User-Name", "wholesale@" + Isp.REALM);
            case MISSING -> run.trace().reached(Scenario.REPORT_WITHOUT_LOGIN_NAME);
        }
        if (profile.echoesClass() && accepted.attributes().containsKey("Class")) {
            attributes.put("Class", accepted.attributes().get("Class"));
        }
        AccountingSession session = new AccountingSession(run, this, attributes, accounted);
        sessions.add(session);
        opened.add(session);
        session.start();
    }

    private void stop(AccountingSession session) {
        if (keepAlivesInFlight > 0) {
            line.doubt(Exemption.STOP_OVERTOOK_REPORT);
        }
        boolean buffered = !drainIfAmbiguous(session)
                && (random.chance(run.faults().loss() / 2) || run.meets(random, Hazard.REUSED_SESSION_IDS, 0.3));
        if (buffered) {
            run.trace().reached(Scenario.BUFFERED_STOP);
            line.doubt(Exemption.FAULT);
        }
        session.stop(buffered ? random.between(10_000, STOP_BUFFER_MILLIS_MAX) : 0);
    }

    /** Ends the connection; its Stops reach the server in any order. */
    void end(boolean withStops) {
        up = false;
        bng().closePort(login.unit());
        noteDoubt();
        // Only a date tells the packets of this session from those of the next one with its id.
        BngProfile profile = bng().profile;
        if (profile.reusesSessionIds()
                && (profile.delayTime() || (profile.eventTimestamp() && wasAcknowledgedBefore(loop.now())))) {
            bng().sessionIds.free(login.sessionId(), sinceMillis);
        }
        for (AccountingSession session : sessions) {
            if (withStops) {
                stop(session);
            } else {
                drainIfAmbiguous(session);
                session.abandon();
            }
        }
    }

    /** True if the session's first report, arriving after the next login, would look like that login's own. */
    private boolean drainIfAmbiguous(AccountingSession session) {
        BngProfile profile = bng().profile;
        boolean ambiguous = !session.isAcknowledged()
                && opened.size() > 1
                && !(profile.sessions() == BngProfile.Sessions.SERVICES
                        && profile.vendor().marksServices())
                && !(profile.echoesClass() && !run.isp().releasedConfiguration())
                && !profile.sessionIdInLogin();
        if (ambiguous) {
            line.drainBeforeLogin();
        }
        return ambiguous;
    }

    private void noteDoubt() {
        if (links >= LeaseUsage.SESSIONS_MAX) {
            line.doubt(Exemption.TOO_MANY_LINKS);
        }
        if (bng().profile.eventTimestamp() && bng().clock.hasJumpedSince(login.sentMillis())) {
            line.doubt(Exemption.WRONG_CLOCK); // the Stop may look older than the login
        }
    }
}
