package io.nexus.api.service.radius.simulation;

import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.function.Consumer;

/**
 * The network and FreeRADIUS between the BNGs and the nodes. Each packet goes to the next node. After a transient failure
 * FreeRADIUS asks the other nodes; if all fail, it rejects a login and does not answer a report. Unless the ISP runs
 * the released configuration, every other node gets its packets over UDP, so each session moves between the transports.
 */
final class RadiusServer {
    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final Invariants invariants;
    private final List<RadiusEndpoint> nodes;
    private final Outages outages;
    private final DetailFile detailFile;
    private int nextNode;

    RadiusServer(Run run, SimulatedCluster cluster, Invariants invariants, Outages outages) {
        this.outages = outages;
        this.detailFile = new DetailFile(run, this::forward);
        this.invariants = invariants;
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.nodes = cluster.nodes().stream()
                .map(node -> new RadiusEndpoint(
                        loop,
                        node,
                        run.isp(),
                        !run.isp().releasedConfiguration() && cluster.nodes().indexOf(node) % 2 == 0))
                .toList();
    }

    DetailFile detailFile() {
        return detailFile;
    }

    /** @param bng receives no answer, one answer, or two if the packet is duplicated */
    void send(Packet packet, Consumer<Answer> bng) {
        double loss = packet.reliable() ? 0 : run.faults().loss();
        if (run.injects(loss, packet, Scenario.PACKET_LOST)) {
            run.trace().log(packet.line(), () -> "lost " + packet.attributes());
            return;
        }
        loop.after(transit(packet), packet, () -> receive(packet, bng));
        if (run.injects(run.faults().duplication(), packet, Scenario.PACKET_DUPLICATED)) {
            loop.after(transit(packet), packet, () -> receive(packet, bng));
        }
    }

    private int transit(Packet packet) {
        if (packet.prompt() || !loop.chance(run.faults().delay())) {
            return loop.between(1, 20);
        }
        run.trace().reached(Scenario.PACKET_DELAYED);
        return loop.between(20, Faults.TRANSIT_MILLIS_MAX);
    }

    private void receive(Packet packet, Consumer<Answer> bng) {
        if (outages.drops(packet)) {
            return;
        }
        if (!packet.isAccessRequest() && detailFile.takes(packet)) {
            reply(packet, Answer.BUFFERED, bng);
        } else {
            forward(packet, answer -> reply(packet, answer, bng));
        }
    }

    private void forward(Packet packet, Consumer<Answer> done) {
        run.trace()
                .log(
                        packet.line(),
                        () -> "-> " + packet.attributes()
                                + (packet.isThroughSecondProxy() ? " through the second proxy" : ""));
        invariants.received(packet);
        ask(packet, loop.now(), nextNode++, nodes.size(), answer -> {
            String type = packet.attributes().getOrDefault("Acct-Status-Type", "Access-Request");
            if (answer.refusal() != null) {
                run.trace().log(packet.line(), () -> "<- " + type + " refused: " + answer.refusal());
            } else if (packet.isAccessRequest()) {
                run.trace().log(packet.line(), () -> "<- Access-Accept " + answer.attributes());
            }
            if (answer.refusal() == Reason.INVARIANT_BROKEN || answer.refusal() == Reason.INVALID_FIELD) {
                run.trace().violated(Violation.Kind.UNEXPECTED_ANSWER, packet.line(), null, type + " failed");
            }
            invariants.answered(packet, answer);
            done.accept(answer);
        });
    }

    private void reply(Packet packet, Answer answer, Consumer<Answer> bng) {
        boolean unanswered = answer.isTransient() && !packet.isAccessRequest();
        if (!unanswered && !run.injects(run.faults().loss(), packet, Scenario.ANSWER_LOST)) {
            loop.after(transit(packet), null, () -> bng.accept(answer));
        }
    }

    private void ask(Packet packet, long receivedMillis, int node, int nodesLeft, Consumer<Answer> done) {
        if (cluster.nodes().get(node % nodes.size()).isBehind()) {
            run.trace().reached(Scenario.PACKET_AT_LAGGING_NODE);
        }
        var unused = nodes.get(node % nodes.size())
                .ask(packet, receivedMillis)
                .thenAccept(answer -> loop.after(0, packet, () -> {
                    if (answer.isTransient() && nodesLeft > 1) {
                        ask(packet, receivedMillis, node + 1, nodesLeft - 1, done);
                    } else {
                        done.accept(answer);
                    }
                }));
    }
}
