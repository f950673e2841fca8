package io.nexus.server.simulation;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Carries packets from the BNGs to a server and answers back, with the loss, delay and duplication of the run's {@link Faults}. */
final class Network {
    private final Run run;
    private final EventLoop loop;
    private final BiConsumer<Packet, Consumer<Answer>> server;

    Network(Run run, BiConsumer<Packet, Consumer<Answer>> server) {
        this.run = run;
        this.loop = run.loop();
        this.server = server;
    }

    /** @param bng receives no answer, one answer, or two if the packet is duplicated */
    void send(Packet packet, Consumer<Answer> bng) {
        double loss = packet.reliable() ? 0 : run.faults().loss();
        if (run.injects(run.networkRandom(packet), loss, packet, Scenario.PACKET_LOST)) {
            run.trace().log(packet.line(), () -> "lost " + packet.attributes());
            return;
        }
        loop.after(transit(packet), packet, () -> server.accept(packet, answer -> reply(packet, answer, bng)));
        if (run.injects(run.networkRandom(packet), run.faults().duplication(), packet, Scenario.PACKET_DUPLICATED)) {
            loop.after(transit(packet), packet, () -> server.accept(packet, answer -> reply(packet, answer, bng)));
        }
    }

    private int transit(Packet packet) {
        RandomStream random = run.networkRandom(packet);
        if (packet.prompt() || !random.chance(run.faults().delay())) {
            return random.between(1, 20);
        }
        run.trace().reached(Scenario.PACKET_DELAYED);
        return random.between(20, Faults.TRANSIT_MILLIS_MAX);
    }

    private void reply(Packet packet, Answer answer, Consumer<Answer> bng) {
        boolean unanswered = answer.isTransient() && !packet.isAccessRequest();
        if (!unanswered && !run.injects(run.networkRandom(packet), run.faults().loss(), packet, Scenario.ANSWER_LOST)) {
            loop.after(transit(packet), null, () -> bng.accept(answer));
        }
    }
}
