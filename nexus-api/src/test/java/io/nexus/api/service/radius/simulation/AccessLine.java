package io.nexus.api.service.radius.simulation;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One subscriber line and its device, which dials, stays online, hangs up or fails, and dials again. */
final class AccessLine {
    static final String SHARED_USER = "cpe";

    private final Run run;
    private final EventLoop loop;
    private final Checker checker;
    private final List<Bng> reachable;
    private final Subscriber subscriber;
    private Bng bng;
    private int device;
    private @Nullable Connection connection;
    private boolean retired;
    private boolean rejected;
    private int requestsInFlight;
    private int reportsInFile;
    private boolean drains;
    private int plan;
    private int successors;
    private long secondProxyMillis;
    private long disturbedMillis;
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
    AccessLine(Run run, Checker checker, List<Bng> reachable, Subscriber subscriber) {
        this.run = run;
        this.loop = run.loop();
        this.checker = checker;
        this.reachable = reachable;
        this.subscriber = subscriber;
        this.bng = loop.oneOf(reachable);
        this.device = subscriber.device();
    }

    /** True if no other line or device has ever used the user name. */
    boolean hasOwnName() {
        return !user().equals(SHARED_USER) && device == subscriber.device();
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
        change();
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
    void disturb() {
        disturbedMillis = loop.now();
    }

    /** Notes that the line has another device, BNG or remote id, or a further physical line in its bundle. */
    void change() {
        changedMillis = loop.now();
        checker.forgetAddresses(this);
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
        disturb();
    }

    /** Notes that a packet of the line takes the second proxy, so that it may seem to come from another BNG. */
    void takeSecondProxy() {
        secondProxyMillis = loop.now();
        disturb();
    }

    boolean hasTakenSecondProxySince(long millis) {
        return secondProxyMillis >= millis - Bng.DRAIN_MILLIS;
    }

    long disturbedMillis() {
        return disturbedMillis;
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
                disturb();
            }
            done.accept(answer);
            if (--requestsInFlight == 0 && connection == null) {
                checker.offline(this, rejected);
            }
        });
    }

    void dialLater() {
        int millis = switch (loop.between(0, 3)) {
            case 0 -> loop.between(0, 30);
            case 1 -> loop.between(30, 5_000);
            default -> loop.between(5_000, 120_000);
        };
        loop.after(millis, this::dial);
    }

    private void dial() {
        if (retired) {
            return;
        }
        if (loop.chance(0.1)) {
            moveTo(loop.oneOf(reachable));
        } else if (loop.chance(0.03)) {
            device += 256; // the subscriber replaces the router
            change();
        } else if (run.model().hasChurn() && !user().equals(SHARED_USER) && loop.chance(0.3)) {
            successors++; // a new subscriber, for whom the pool holds no address
            device += 256;
        }
        if (!bng.admitsLogins() || loop.now() < quietUntilMillis || (drains && reportsInFile > 0)) {
            loop.after(loop.between(1_000, 8_000), this::dial);
            return;
        }
        drains = false;
        logIn(Packet.Delivery.UNRELIABLE);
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
            checker.rejected(this, login, answer);
        }
        boolean fails = answer != null && !rejected && run.meets(Hazard.LOGINS_WITHOUT_START, 0.2);
        if (fails) {
            run.trace().reached(Scenario.LOGIN_WITHOUT_START);
            run.trace().log(this, () -> "does not start");
            disturb();
        }
        if (answer == null || rejected || fails || answer.addresses().isEmpty()) {
            if (answer != null && !rejected && !fails) {
                run.trace().violated(Violation.Kind.UNEXPECTED_ANSWER, this, null, "an Access-Accept has no address");
            }
            bng.closePort(login.unit());
            loop.after(loop.between(1_000, run.model().hasChurn() ? 120_000 : 30_000), this::dialLater);
            return;
        }
        Connection accepted = new Connection(run, this, login, answer);
        run.trace().log(this, () -> "is online with " + accepted.addresses().values());
        checker.accepted(this, login, answer);
        connection = accepted;
        accepted.start();
        int seconds = loop.oneOf(run.model().connectionSeconds());
        loop.after(loop.between(1, seconds * 1_000), () -> {
            if (accepted.equals(connection)) {
                hangUp(loop.chance(0.85));
            }
        });
    }

    /** The BNG has received the answer to a re-authentication of the current connection. */
    void reauthenticated(Login login, Answer answer) {
        checker.reauthenticated(this, login, answer);
    }

    /** Ends the connection, if there is one, and dials again later. */
    void hangUp(boolean withStops) {
        if (connection == null) {
            return;
        }
        Connection ended = connection;
        connection = null;
        run.trace().log(this, () -> withStops ? "hangs up" : "goes offline without a Stop");
        checker.hungUp(ended);
        if (withStops) {
            checker.stopped(this);
        } else {
            disturb();
        }
        ended.end(withStops);
        dialLater();
    }

    boolean isRetired() {
        return retired;
    }

    /** The line does not dial again. */
    void retire() {
        retired = true;
    }

    @Override
    public String toString() {
        return "line" + subscriber.line();
    }
}
