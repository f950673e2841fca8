package io.nexus.cli.system.nemesis;

import io.nexus.cli.system.nemesis.SyncingBng.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * An access line whose subscriber logs in at one of the {@link SyncingBng}s, redials, moves to the other BNG, hangs up, or is
 * replaced by a newcomer. After a redial or a move, the old session stays in its BNG's table for some steps, as a real one does
 * until its echo timeout. The cluster must keep other subscribers from the address for that long. One thread at a time.
 */
final class SubscriberLine {
    private final String name;
    private final boolean staysOnline;
    private final List<SyncingBng> bngs;
    private final GatewayHistory history;
    private final Random random;
    private final List<Session> oldSessions = new ArrayList<>();
    private @Nullable Session current;
    private int subscriberNumber;

    /** @param staysOnline true if the first session lasts for the whole run, and so meets every fault */
    SubscriberLine(String name, boolean staysOnline, List<SyncingBng> bngs, GatewayHistory history, Random random) {
        this.name = name;
        this.staysOnline = staysOnline;
        this.bngs = bngs;
        this.history = history;
        this.random = random;
    }

    /** Lets one random event happen. */
    void step() {
        endSomeOldSessions();
        Session session = current;
        if (session == null) {
            subscriberNumber += random.nextInt(2);
            dial(bngs.get(random.nextInt(bngs.size())));
        } else if (history.wasToldToEnd(session.lease())) {
            current = null;
            session.bng().hangUp(session);
        } else if (!staysOnline) {
            stepOnline(session);
        }
    }

    private void stepOnline(Session session) {
        int percent = random.nextInt(100);
        if (percent < 35) {
            current = null;
            session.bng().hangUp(session);
        } else if (percent < 40) {
            current = null;
            session.bng().hangUpAndLoseRelease(session);
        } else if (percent < 50) {
            dial(session.bng());
        } else if (percent < 70) {
            dial(bngs.get((bngs.indexOf(session.bng()) + 1) % bngs.size()));
        }
    }

    /** If the login fails, the current session goes on. */
    private void dial(SyncingBng bng) {
        bng.logIn(name + "-s" + subscriberNumber).ifPresent(session -> {
            if (current != null) {
                oldSessions.add(current);
            }
            current = session;
        });
    }

    /** A BNG also takes its time to obey an order, during which the session still uses the address. */
    private void endSomeOldSessions() {
        for (Session old : List.copyOf(oldSessions)) {
            if (random.nextInt(history.wasToldToEnd(old.lease()) ? 3 : 5) == 0) {
                oldSessions.remove(old);
                old.bng().hangUp(old);
            }
        }
    }

    /** Ends the sessions that redials and moves have left behind, and returns the one that goes on. */
    Optional<Session> endOldSessions() {
        oldSessions.forEach(old -> old.bng().hangUp(old));
        oldSessions.clear();
        return Optional.ofNullable(current);
    }
}
