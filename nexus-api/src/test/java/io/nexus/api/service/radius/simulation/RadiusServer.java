package io.nexus.api.service.radius.simulation;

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
    private int nextNode;

    RadiusServer(Run run, SimulatedCluster cluster, Outages outages) {
        this.outages = outages;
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
                        !run.isp().releasedConfiguration() && cluster.nodes().indexOf(node) % 2 == 0))
                .toList();
    }

    DetailFile detailFile() {
        return detailFile;
    }

    void receive(Packet packet, Consumer<Answer> bng) {
        if (outages.drops(packet)) {
            return;
        }
        if (!packet.isAccessRequest() && detailFile.takes(packet)) {
            bng.accept(Answer.BUFFERED);
        } else {
            forward(packet, bng);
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
