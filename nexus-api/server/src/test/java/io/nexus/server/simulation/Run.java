package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The context that all parts of one run share. */
final class Run {
    private final Setup setup;
    private final EventLoop loop = new EventLoop();
    private final Trace trace = new Trace(loop);
    private final Map<String, RandomStream> streams = new HashMap<>();
    private final List<Observer> observers = new ArrayList<>();
    private final Function<String, RandomStream> streamOfPart;
    private final Verdict verdict;
    private final Isp isp;
    private final Model model;
    private Faults faults;
    private boolean isHealed;

    Run(Setup setup) {
        this(setup, random -> Isp.random(random, setup), part -> RandomStream.of(setup.seed(), part));
    }

    Run(Setup setup, Function<RandomStream, Isp> isp, Function<String, RandomStream> streamOfPart) {
        this.streamOfPart = streamOfPart;
        this.setup = setup;
        this.verdict = new Verdict(setup.population(), trace);
        Faults drawn = setup.faults().apply(setupRandom());
        this.isp = isp.apply(setupRandom());
        this.model = setup.model().apply(setupRandom()).limitedTo(setup.population());
        this.faults = model.hasFailovers() ? drawn.withLongestLag() : drawn;
    }

    Population population() {
        return setup.population();
    }

    int featureLevel() {
        return setup.featureLevel();
    }

    PoolSize poolSize() {
        return setup.poolSize();
    }

    EventLoop loop() {
        return loop;
    }

    Trace trace() {
        return trace;
    }

    Verdict verdict() {
        return verdict;
    }

    Faults faults() {
        return faults;
    }

    Isp isp() {
        return isp;
    }

    Model model() {
        return model;
    }

    RandomStream random(String part) {
        return streams.computeIfAbsent(part, streamOfPart);
    }

    /** Draws the ISP, the pools, the BNGs and the lines. */
    RandomStream setupRandom() {
        return random("setup");
    }

    /** Draws the times of outages, reboots and disasters. */
    RandomStream scheduleRandom() {
        return random("schedule");
    }

    /** Draws the latencies and faults of Raft commands, and the lag of replicas. */
    RandomStream clusterRandom() {
        return random("cluster");
    }

    /** Draws what happens to the packets of one line, or to those that a BNG sends about itself. */
    RandomStream networkRandom(Packet packet) {
        return random("network of " + (packet.line() == null ? packet.bng().name() : packet.line()));
    }

    /** Observers hear of an event in the order of these calls. */
    <T extends Observer> T observe(T observer) {
        observers.add(observer);
        return observer;
    }

    void publish(Consumer<Observer> event) {
        observers.forEach(event);
    }

    /** Ends the random faults and the hazards. Replicas go on lagging. */
    void heal() {
        isHealed = true;
        faults = new Faults(0, 0, 0, 0, faults.lagMillisMax(), faults.recordsReplicate());
    }

    boolean isHealed() {
        return isHealed;
    }

    /** Draws whether a hazard occurs now. A run without the hazard draws nothing. */
    boolean meets(RandomStream random, Hazard hazard, double probability) {
        return !isHealed && model.has(hazard) && random.chance(probability);
    }

    /** Draws whether a fault hits the message, and notes that at its line. */
    boolean injects(RandomStream random, double rate, @Nullable Message message, Scenario fault) {
        if (message == null || !random.chance(rate)) {
            return false;
        }
        trace.reached(fault);
        message.noteFault();
        return true;
    }

    /** Begins the judgement of a wrong result that has just occurred. */
    Verdict.Finding finding(Violation.Kind kind, @Nullable Line line, @Nullable String address) {
        return verdict.new Finding(kind, line, address, loop.now());
    }
}
