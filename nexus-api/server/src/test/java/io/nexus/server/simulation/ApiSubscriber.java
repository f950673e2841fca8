package io.nexus.server.simulation;

import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A PPP or DHCP client that dials at the BNGs on the API, hangs up, moves, and may leave for good. */
final class ApiSubscriber implements Line {
    final String name;
    final AddressSource source;
    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final ApiTopology topology;
    private final boolean usesDhcp;
    private ApiBng home;
    private @Nullable ApiSession session;

    /** Identifies the dial for which the client waits; 0 for none. */
    private int dial;

    private int dials;
    private boolean hasOffer;
    private String lastIp = "";

    /** The address that billing has allocated; null for a dynamic subscriber. */
    @Nullable
    String permanentAddress;

    ApiSubscriber(Run run, ApiTopology topology, String name, AddressSource source) {
        this.run = run;
        this.loop = run.loop();
        this.topology = topology;
        this.name = name;
        this.source = source;
        random = run.random(name);
        usesDhcp = random.chance(0.5);
        home = random.oneOf(topology.bngsOf(source));
    }

    /** Returns the running session, or null. */
    @Nullable
    ApiSession session() {
        return session;
    }

    boolean isDialling() {
        return dial != 0;
    }

    void dialLater() {
        loop.after(upToOneOf(1, 5, 60), this::dial);
    }

    private void dial() {
        if (random.chance(0.35)) {
            home = random.oneOf(topology.bngsOf(source));
        }
        int number = ++dials;
        dial = number;
        hasOffer = false;
        if (usesDhcp) {
            List<ApiBng> hearing = Stream.of(home, random.oneOf(topology.bngsOf(source)))
                    .distinct()
                    .filter(ApiBng::isUp)
                    .toList();
            hearing.forEach(bng -> bng.offer(this, () -> dial == number, this::acceptOffer));
        } else if (home.isUp()) {
            home.allocate(this, wish(), () -> dial == number);
        }
        loop.after(random.between(2_000, ApiBng.DIAL_MILLIS), () -> {
            if (dial == number) {
                dial = 0;
                loop.after(upToOneOf(1, 60, 60), this::dial);
            }
        });
    }

    /** Returns the address for which the client asks, or an empty text. That is its last one, or one that a BNG is using. */
    private String wish() {
        if (!topology.fleet.has(Variation.NAMED_ADDRESSES) || run.isHealed() || random.chance(0.4)) {
            return "";
        }
        List<String> inUse = topology.sessions()
                .filter(other -> source.contains(other.address))
                .map(other -> other.allocation().getIp())
                .toList();
        return inUse.isEmpty() || random.chance(0.3) ? lastIp : random.oneOf(inUse);
    }

    private boolean acceptOffer() {
        if (hasOffer) {
            run.trace().reached(ApiScenario.OFFERS_AT_TWO_BNGS);
            return false;
        }
        hasOffer = true;
        return true;
    }

    void refused(Reason reason) {
        if (reason == Reason.POOL_EXHAUSTED) {
            run.trace().reached(Scenario.POOL_EXHAUSTED);
        }
    }

    void connected(ApiSession begun) {
        dial = 0;
        session = begun;
        lastIp = begun.allocation().getIp();
        home = begun.bng;
        loop.after(upToOneOf(5, 60, 300, 1_200), () -> {
            if (begun.equals(session) && !run.isHealed()) {
                leave(begun);
            }
        });
    }

    private void leave(ApiSession left) {
        session = null;
        if (random.chance(0.6)) {
            left.bng.hangUp(left);
        } else {
            run.trace().log(this, () -> "leaves a stale session");
            loop.after(upToOneOf(10, 300), () -> left.bng.hangUp(left));
        }
        if (permanentAddress == null && random.chance(0.25)) {
            topology.replace(this);
        } else {
            dialLater();
        }
    }

    void disconnected(ApiSession ended) {
        if (ended.equals(session)) {
            session = null;
            dialLater();
        }
    }

    private int upToOneOf(Integer... seconds) {
        return random.between(1, 1_000 * random.oneOf(List.of(seconds)));
    }

    @Override
    public String toString() {
        return name;
    }
}
