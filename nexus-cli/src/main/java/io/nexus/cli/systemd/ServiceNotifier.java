package io.nexus.cli.systemd;

import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.nexus.cluster.common.concurrent.EventThread;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.server.node.NexusNode;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls a node on a thread of its own, and reports to the systemd that started this process. Thread-safe. */
public final class ServiceNotifier {
    static final String SOCKET_ENV = "NOTIFY_SOCKET";

    private static final Logger LOG = LoggerFactory.getLogger(ServiceNotifier.class);
    private static final String WATCHDOG_ENV = "WATCHDOG_USEC";
    private static final long POLL_INTERVAL_MILLIS = 250;

    private final NexusNode node;
    private final NotifyTransport transport;
    private final ReadinessReporter readiness;
    private final @Nullable Watchdog watchdog;
    private final ScheduledExecutorService executor =
            Threads.daemons("systemd-notify").scheduler();
    private final EventThread thread = new EventThread(executor);
    private final long startNanos = System.nanoTime();
    private boolean failureLogged;

    private ServiceNotifier(NexusNode node, String socket, String watchdogMicros) {
        this.node = node;
        this.transport = transport(socket);
        this.readiness = new ReadinessReporter(transport);
        // WATCHDOG_PID is ignored, so that the node also feeds the watchdog from behind a wrapper script.
        this.watchdog = watchdogMicros.matches("[1-9][0-9]{0,17}")
                ? new Watchdog(transport, Duration.of(Long.parseLong(watchdogMicros), ChronoUnit.MICROS), node::probe)
                : null;
    }

    /** Starts reporting on a node that is about to start. Returns empty if no service manager expects notifications. */
    public static Optional<ServiceNotifier> start(NexusNode node, Map<String, String> environment) {
        String socket = environment.getOrDefault(SOCKET_ENV, "");
        if (socket.isEmpty()) {
            return Optional.empty();
        }
        ServiceNotifier notifier = new ServiceNotifier(node, socket, environment.getOrDefault(WATCHDOG_ENV, ""));
        notifier.thread.every(POLL_INTERVAL_MILLIS, notifier::poll);
        return Optional.of(notifier);
    }

    private static NotifyTransport transport(String socket) {
        if (Epoll.isAvailable()) {
            return new DatagramTransport(socket);
        }
        LOG.atInfo()
                .addKeyValue("cause", String.valueOf(Epoll.unavailabilityCause()))
                .log("Netty's native transport is unavailable, so the node runs systemd-notify to report its state."
                        + " The unit needs NotifyAccess=all");
        return new CommandTransport(socket);
    }

    private void poll() {
        Duration uptime = Duration.ofNanos(System.nanoTime() - startNanos);
        try {
            if (watchdog != null) {
                watchdog.poll(uptime);
            }
            readiness.report(node.condition(), uptime);
        } catch (IOException e) {
            logFailure(e);
        }
    }

    /** Announces the shutdown and ends the reports; the unit's stop timeout then replaces the watchdog. Never blocks. */
    public void stopping() {
        thread.run(() -> {
            executor.shutdown();
            try {
                transport.send(List.of("STOPPING=1", "STATUS="));
            } catch (IOException e) {
                logFailure(e);
            }
        });
    }

    private void logFailure(IOException failure) {
        if (!failureLogged) {
            failureLogged = true;
            LOG.atWarn().addKeyValue("cause", failure.toString()).log("Could not notify systemd; retrying");
        }
    }
}
