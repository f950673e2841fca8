package io.nexus.server.simulation;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One subscriber line and its device, which dials, stays online, hangs up or fails, and dials again. */
final class AccessLine implements Line {
    static final String SHARED_USER = "cpe";

    private final Run run;
    private final EventLoop loop;
    final RandomStream random;

    private final List<Bng> reachable;
    private final Subscriber subscriber;

    /** When each reason for a doubt last occurred; see {@link #doubt}. */
    private final Map<Exemption, Long> doubtMillis = new EnumMap<>(Exemption.class);

    /** When the line lost a connection in a reboot that Nexus may not know of; 0 if it has not. */
    private long lostBngMillis;

    private Bng bng;
    private int device;
    private @Nullable Connection connection;
    private boolean retired;
    private boolean rejected;
    private int requestsInFlight;
    private int reportsInFile;
    private boolean drains;
    /** The line's BNG has failed, and its router dials another one every few seconds until it is online. */
    private boolean isFailingOver;

    /** The line does not hang up by itself. */
    private boolean staysOnline;

    private int plan;
    private long planMillis;
    private int successors;
    private long secondProxyMillis;

    private long changedMillis;
    private long lastRequestMillis;
    private long quietUntilMillis;

    /**
     * Who is on a line.
     *
     * @param user the user name without its realm; several lines may share it
     * @param device decides the MAC address; lines with cloned MAC addresses share it
     * @param staticAddress the Framed-IP-Address of the users file, or null
     */
    record Subscriber(
            int line, String user, int device, @Nullable String staticAddress) {}

    /** @param reachable the BNGs that can serve the line */
    AccessLine(Run run, List<Bng> reachable, Subscriber subscriber) {
        this.run = run;
        this.loop = run.loop();
        this.random = run.random("line" + subscriber.line());
        this.reachable = reachable;
        this.subscriber = subscriber;
        this.bng = random.oneOf(reachable);
        this.device = subscriber.device();
    }

    String user() {
        return successors == 0 ? subscriber.user() : subscriber.user() + "-" + successors;
    }

    @Nullable
    String staticAddress() {
        return subscriber.staticAddress();
    }

    int number() {
        return subscriber.line();
    }

    int device() {
        return device;
    }

    /** The access node's remote id, which names the subscriber's plan. */
    String remoteId() {
        return this + "-plan" + plan;
    }

    void changePlan() {
        plan++;
        planMillis = loop.now();
        change();
    }

    boolean hasChangedPlanSince(long millis) {
        return planMillis >= millis;
    }

    String mac(int link) {
        return String.format(Locale.ROOT, "02:ab:cd:%02x:%02x:%02x", link, device >> 8, device & 0xff);
    }

    Bng bng() {
        return bng;
    }

    @Nullable
    Connection connection() {
        return connection;
    }

    /** Notes that the server may now be in doubt about this line, and may keep its leases until they expire. */
    void doubt(Exemption reason) {
        doubtMillis.put(reason, loop.now());
    }

    /** Returns a reason for a doubt that has occurred since then, or null. */
    @Nullable
    Exemption doubtSince(long millis) {
        return doubtMillis.keySet().stream()
                .filter(reason -> doubtMillis.get(reason) >= millis)
                .findFirst()
                .orElse(lostBngMillis >= millis ? Exemption.MISSING_START_OR_STOP : null);
    }

    boolean hasHad(Exemption reason) {
        return doubtMillis.containsKey(reason);
    }

    boolean hasHadFaultSince(long millis) {
        return doubtMillis.getOrDefault(Exemption.FAULT, 0L) >= millis;
    }

    /** Notes that the line has another device, BNG or remote id, or a further physical line in its bundle. */
    void change() {
        changedMillis = loop.now();
        run.publish(observer -> observer.changed(this));
    }

    /** True while Start and Interim-Update packets from before the latest {@link #change} may still arrive. */
    boolean hasChangedRecently() {
        return loop.now() - changedMillis < Bng.DRAIN_MILLIS;
    }

    /** The line does not log in until the packets that it has sent so far have left the network. */
    void drainBeforeLogin() {
        quietUntilMillis = loop.now() + Bng.DRAIN_MILLIS;
        drains = true;
    }

    /** Counts the line's reports that enter or leave a {@link DetailFile}. */
    void reportsInFile(int added) {
        reportsInFile += added;
        doubt(Exemption.FAULT);
    }

    /** Notes that a packet of the line takes the second proxy, so that it may seem to come from another BNG. */
    void takeSecondProxy() {
        secondProxyMillis = loop.now();
        doubt(Exemption.FAULT);
    }

    boolean hasTakenSecondProxySince(long millis) {
        return secondProxyMillis >= millis - Bng.DRAIN_MILLIS;
    }

    long lastRequestMillis() {
        return lastRequestMillis;
    }

    /** Sends a request about this line; see {@link Bng#request}. */
    void request(
            Bng from,
            Map<String, String> attributes,
            Packet.Delivery delivery,
            long holdMillis,
            Consumer<@Nullable Answer> done) {
        requestsInFlight++;
        lastRequestMillis = loop.now();
        from.request(this, attributes, delivery, holdMillis, answer -> {
            if (answer == null || holdMillis > 0) {
                doubt(Exemption.FAULT);
            }
            done.accept(answer);
            if (--requestsInFlight == 0 && connection == null) {
                run.publish(observer -> observer.offline(
                        this, rejected ? Scenario.NOTHING_KEPT_AFTER_REJECT : Scenario.RELEASE_BY_LAST_STOP));
            }
        });
    }

    /** Makes this the BNG of the line's first login, if the line can reach it. */
    void beginAt(Bng first) {
        if (reachable.contains(first)) {
            bng = first;
        }
    }

    /** The line's BNG has failed. Returns false if the line cannot reach the other one. */
    boolean failOverTo(Bng other) {
        isFailingOver = reachable.contains(other);
        if (connection != null) {
            loseBng();
        }
        if (isFailingOver) {
            moveTo(other);
        }
        return isFailingOver;
    }

    /** True if the line still has its first device, BNG and remote id, and nothing has left the server in doubt about it. */
    boolean isUndisturbed() {
        return changedMillis == 0 && doubtMillis.isEmpty();
    }

    void dialLater() {
        if (isFailingOver) {
            loop.after(random.between(1_000, BngFailure.REDIAL_MILLIS_MAX), this::dial);
            return;
        }
        int millis = switch (random.between(0, 3)) {
            case 0 -> random.between(0, 30);
            case 1 -> random.between(30, 5_000);
            default -> random.between(5_000, 120_000);
        };
        loop.after(millis, this::dial);
    }

    void setStaysOnline(boolean staysOnline) {
        this.staysOnline = staysOnline;
    }

    void dial() {
        if (retired) {
            return;
        }
        if (!isFailingOver) {
            changeByChance();
        }
        if (!mayLogIn()) {
            loop.after(random.between(1_000, 8_000), this::dial);
            return;
        }
        drains = false;
        logIn(Packet.Delivery.UNRELIABLE);
    }

    private void changeByChance() {
        if (random.chance(0.1)) {
            moveTo(random.oneOf(reachable));
        } else if (random.chance(0.03)) {
            device += 256; // the subscriber replaces the router
            change();
        } else if (run.model().hasChurn() && !user().equals(SHARED_USER) && random.chance(0.3)) {
            replaceSubscriber();
        }
    }

    /** A new subscriber, for whom the pool holds no address, takes over the line unless it has the shared user name. */
    void replaceSubscriber() {
        if (!user().equals(SHARED_USER)) {
            successors++;
            device += 256;
            change();
        }
    }

    boolean mayLogIn() {
        return bng.admitsLogins() && loop.now() >= quietUntilMillis && !(drains && reportsInFile > 0);
    }

    void logIn(Packet.Delivery delivery) {
        Login login = Login.of(run, this, bng, 0);
        request(bng, login.accessRequest(), delivery, 0, answer -> answered(login, answer));
    }

    private void moveTo(Bng other) {
        if (!other.equals(bng)) {
            run.trace().reached(Scenario.MOVE_TO_ANOTHER_BNG);
            bng = other;
            change();
        }
    }

    private void answered(Login login, @Nullable Answer answer) {
        rejected = answer != null && answer.refusal() != null;
        if (rejected) {
            run.publish(observer -> observer.rejected(this, login, answer));
        }
        boolean fails = answer != null && !rejected && run.meets(random, Hazard.LOGINS_WITHOUT_START, 0.2);
        if (fails) {
            run.trace().reached(Scenario.LOGIN_WITHOUT_START);
            run.trace().log(this, () -> "does not start");
            doubt(Exemption.MISSING_START_OR_STOP);
        }
        if (answer == null || rejected || fails || answer.addresses().isEmpty()) {
            bng.closePort(login.unit());
            int pauseMillis =
                    isFailingOver ? 0 : random.between(1_000, run.model().hasChurn() ? 120_000 : 30_000);
            loop.after(pauseMillis, this::dialLater);
            return;
        }
        isFailingOver = false;
        Connection accepted = new Connection(run, this, login, answer);
        run.trace().log(this, () -> "is online with " + accepted.addresses().values());
        run.publish(observer -> observer.accepted(accepted));
        connection = accepted;
        accepted.start();
        int seconds = random.oneOf(run.model().connectionSeconds());
        loop.after(random.between(1, seconds * 1_000), () -> {
            if (accepted.equals(connection) && !retired && !staysOnline) {
                hangUp(random.chance(0.85));
            }
        });
    }

    /** Ends the connection, if there is one, and dials again later. */
    void hangUp(boolean withStops) {
        if (connection == null) {
            return;
        }
        if (!withStops) {
            doubt(Exemption.MISSING_START_OR_STOP);
        }
        end(withStops);
    }

    /** The connection ends in a reboot. Its Stops are missing until {@link #restartAnswered}. */
    void loseBng() {
        if (lostBngMillis != 0) {
            doubtMillis.merge(Exemption.MISSING_START_OR_STOP, lostBngMillis, Math::max);
        }
        lostBngMillis = loop.now();
        end(false);
    }

    /** Nexus has processed the Accounting-On after {@link #loseBng}, and the line has sent nothing since. */
    void restartAnswered() {
        lostBngMillis = 0;
        run.publish(observer -> observer.offline(this, Scenario.RELEASE_BY_ACCOUNTING_ON));
    }

    private void end(boolean withStops) {
        Connection ended = connection;
        connection = null;
        run.trace().log(this, () -> withStops ? "hangs up" : "goes offline without a Stop");
        run.publish(observer -> observer.hungUp(ended));
        ended.end(withStops);
        dialLater();
    }

    boolean isRetired() {
        return retired;
    }

    /** The line no longer dials, changes its sessions or hangs up by itself. */
    void retire() {
        retired = true;
    }

    @Override
    public String toString() {
        return "line" + subscriber.line();
    }
}
