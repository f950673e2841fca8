package io.nexus.server.simulation;

import io.nexus.server.config.Reauthenticates;
import java.util.List;
import java.util.function.Consumer;

/**
 * One FreeRADIUS server between the BNGs and the nodes. Each packet goes to the next node. After a transient failure
 * FreeRADIUS asks the other nodes; if all fail, it rejects a login and does not answer a report. Unless the ISP runs
 * the released configuration, every other node gets its packets over UDP, so each session moves between the transports.
 * All nodes report the same path, as they do behind one FreeRADIUS server.
 */
final class RadiusServer {
    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;

    private final List<RadiusEndpoint> nodes;
    private final Outages outages;
    private final DetailFile detailFile;
    private final SkippedServers skipped;
    private int nextNode;

    RadiusServer(Run run, SimulatedCluster cluster, Outages outages) {
        this.outages = outages;
        this.skipped = new SkippedServers(run, outages);
        this.detailFile = new DetailFile(run, this::forward);
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.nodes = cluster.nodes().stream()
                .map(node -> new RadiusEndpoint(
                        loop,
                        node,
                        run.isp(),
                        "n1",
                        !run.isp().releasedConfiguration() && cluster.nodes().indexOf(node) % 2 == 0,
                        run.model().has(Hazard.REAUTHENTICATION) ? Reauthenticates.TRUE : Reauthenticates.AUTO))
                .toList();
    }

    DetailFile detailFile() {
        return detailFile;
    }

    boolean isOver() {
        return detailFile.isOver() && skipped.isOver();
    }

    void receive(Packet packet, Consumer<Answer> bng) {
        if (outages.drops(packet)) {
            return;
        }
        if (!packet.isAccessRequest() && detailFile.takes(packet)) {
            bng.accept(Answer.BUFFERED);
        } else {
            forward(packet, answer -> {
                skipped.answered(packet, answer);
                bng.accept(answer);
            });
        }
    }

    private void forward(Packet packet, Consumer<Answer> done) {
        run.trace().received(packet, packet.isThroughSecondProxy() ? " through the second proxy" : "");
        run.publish(observer -> observer.received(packet));
        ask(packet, loop.now(), nextNode++, nodes.size(), answer -> {
            run.trace().answered(packet, answer);
            run.publish(observer -> observer.answered(packet, answer));
            if (answer.isTransient() && packet.line() != null && !packet.isAccessRequest()) {
                run.publish(observer -> observer.unanswered(packet));
            }
            done.accept(answer);
        });
    }

    private void ask(Packet packet, long receivedMillis, int node, int nodesLeft, Consumer<Answer> done) {
        // Only the even nodes use UDP.
        int index = skipped.isSkipping(packet.bng()) ? node % 2 * 2 : node % nodes.size();
        if (cluster.nodes().get(index).isBehind()) {
            run.trace().reached(Scenario.PACKET_AT_LAGGING_NODE);
        }
        var unused = nodes.get(index)
                .ask(packet, receivedMillis)
                .thenAccept(answer -> loop.after(0, packet, () -> {
                    if (answer.isSilence() && nodesLeft > 1) {
                        ask(packet, receivedMillis, node + 1, nodesLeft - 1, done);
                    } else {
                        done.accept(answer);
                    }
                }));
    }
}
