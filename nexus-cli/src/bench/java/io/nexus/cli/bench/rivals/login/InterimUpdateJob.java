package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.local.LoopbackRadiusClient;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/** Sends an Interim-Update for each session in turn. Each BNG keeps to one server. Thread-safe. */
public final class InterimUpdateJob implements Job {
    private final List<RadiusPorts> servers;
    private final LoopbackRadiusClient client;
    private final AtomicReferenceArray<@Nullable PppoeSession> sessions;
    private final AtomicLong next = new AtomicLong();

    /** Reports the sessions of the first {@code count} subscribers. */
    public InterimUpdateJob(List<RadiusPorts> servers, LoopbackRadiusClient client, int count) {
        this.servers = servers;
        this.client = client;
        this.sessions = new AtomicReferenceArray<>(count);
    }

    public void onStarted(PppoeSession session) {
        if (session.subscriber().number() < sessions.length()) {
            sessions.set(session.subscriber().number(), session);
        }
    }

    @Override
    public List<String> kinds() {
        return List.of("interim update");
    }

    @Override
    public void start(Ticket ticket) {
        // A subscriber whose login has failed has no session.
        for (int skipped = 0; skipped < sessions.length(); skipped++) {
            PppoeSession session = sessions.get((int) (next.getAndIncrement() % sessions.length()));
            if (session != null) {
                LoginJob.exchange(
                        client,
                        servers.get(session.subscriber().bng() % servers.size()).accounting(),
                        BngRequests.interimUpdate(session, System.currentTimeMillis()),
                        RadiusMessage.ACCOUNTING_RESPONSE,
                        ticket,
                        response -> ticket.succeeded(0));
                return;
            }
        }
        // A closed loop would spin on its caller's thread if every call failed at once.
        ForkJoinPool.commonPool().execute(() -> ticket.failed(0, "NO_SESSION"));
    }
}
