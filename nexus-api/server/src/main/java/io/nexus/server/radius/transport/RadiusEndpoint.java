package io.nexus.server.radius.transport;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.peer.v1.ProbeResult;
import io.nexus.cluster.peer.v1.UpstreamHealth;
import io.nexus.cluster.peer.v1.UpstreamPortHealth;
import io.nexus.cluster.raft.FatalHandler;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.radius.report.UpstreamSurvey;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves RADIUS over UDP on one thread, which owns all state of the requests and never blocks. */
public final class RadiusEndpoint implements AutoCloseable {
    private static final long STOP_TIMEOUT_MILLIS = 5_000;
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final UdpLoop loop;
    private final RequestGate gate;
    private final RequestDispatcher dispatcher;
    private final FatalHandler fatal;
    private final Supplier<RadiusClients> clients;
    private final UpstreamSurvey upstreams;
    private volatile int pendingRequests;
    private long checkedNanos;
    private @Nullable Thread thread;

    /**
     * The parts of the node that the endpoint uses. None may block.
     *
     * @param clients supplies the current entries of the clients file
     * @param canServe tells whether this node is in contact with a majority
     * @param clock the cluster's time
     */
    public record Dependencies(
            Supplier<RadiusClients> clients,
            RadiusDecisions decisions,
            BooleanSupplier canServe,
            UpstreamSurvey upstreams,
            PacketMonitor.Listener listener,
            InstantSource clock,
            Meters meters,
            FatalHandler fatal) {}

    /** @param source the local address of the sockets to AAA servers of its family; null if the route selects it */
    public RadiusEndpoint(@Nullable InetAddress source, Dependencies dependencies) throws IOException {
        Meters meters = dependencies.meters();
        PacketMonitor monitor = new PacketMonitor(meters, dependencies.listener());
        loop = new UdpLoop(source);
        gate = new RequestGate(dependencies.clients(), monitor, dependencies.clock(), loop::nanos);
        dispatcher = new RequestDispatcher(
                loop, dependencies.decisions(), monitor, dependencies.canServe(), dependencies.clock());
        fatal = dependencies.fatal();
        clients = dependencies.clients();
        upstreams = dependencies.upstreams();
        checkedNanos = loop.nanos();
        meters.gauge(MetricNames.RADIUS_PENDING, () -> pendingRequests);
        meters.gauge(
                MetricNames.RADIUS_SILENT_UPSTREAMS, () -> silentUpstreams().size());
    }

    /** Opens the port for Access-Requests, and returns its address. Call it before {@link #start}. */
    public InetSocketAddress listenForLogins(InetSocketAddress address) throws IOException {
        return listen(address, RadiusMessage.ACCESS_REQUEST);
    }

    /** Opens the port for Accounting-Requests, and returns its address. Call it before {@link #start}. */
    public InetSocketAddress listenForAccounting(InetSocketAddress address) throws IOException {
        return listen(address, RadiusMessage.ACCOUNTING_REQUEST);
    }

    private InetSocketAddress listen(InetSocketAddress address, int code) throws IOException {
        return loop.listen(address, (socket, from, buffer, size) -> {
            ClientPacket packet =
                    gate.check(code, from, buffer, size, request -> dispatcher.shed(socket, from, request));
            if (packet != null) {
                dispatcher.receive(socket, code, packet, gate.signers(packet));
            }
        });
    }

    public void start() {
        thread = Threads.daemons("radius").start(() -> {
            try {
                loop.run(this::tick);
            } catch (RuntimeException | Error e) {
                fatal.fatal("The RADIUS endpoint failed.", e);
            }
        });
    }

    private void tick() {
        dispatcher.tick();
        pendingRequests = dispatcher.pendingRequests();
        if (loop.nanos() - checkedNanos >= CHECK_NANOS) {
            checkedNanos = loop.nanos();
            checkUpstreams();
        }
    }

    /** Only the other nodes can tell whether a server ignores all probes, or only those of this node. */
    private void checkUpstreams() {
        UpstreamPorts ports = dispatcher.upstreamPorts();
        UpstreamHealth health = ports.check(clients.get());
        upstreams.publish(health);
        if (health.getPortsList().stream().anyMatch(port -> port.getProbe() == ProbeResult.PROBE_UNANSWERED)) {
            var unused = upstreams.views().thenAcceptAsync(ports::compare, loop::execute);
        }
    }

    /** Returns the number of unanswered requests at the last tick. Any thread may call this. */
    public int pendingRequests() {
        return pendingRequests;
    }

    /** Returns the AAA servers' ports that do not respond, as {@code HOST:PORT}. Any thread may call this. */
    public List<String> silentUpstreams() {
        return upstreams.local().getPortsList().stream()
                .filter(UpstreamPortHealth::getSilent)
                .map(UpstreamPortHealth::getName)
                .toList();
    }

    /** Closes the ports. Pending requests stay unanswered, so their BNGs repeat them at another node. */
    @Override
    public void close() throws IOException {
        loop.stop();
        try {
            if (thread != null) {
                thread.join(STOP_TIMEOUT_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        loop.close();
    }
}
