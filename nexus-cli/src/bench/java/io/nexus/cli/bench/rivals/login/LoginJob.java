package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.local.LoopbackRadiusClient;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Logs in subscribers as a BNG does. One call is an Access-Request, followed by an Accounting Start with the address
 * and Class of the Access-Accept. Thread-safe.
 */
public final class LoginJob implements Job {

    private final Subscribers subscribers;
    private final List<RadiusPorts> servers;
    private final LoopbackRadiusClient client;
    private final Job job;
    private final Consumer<PppoeSession> onStarted;

    /**
     * Logs in new subscribers, and spreads the calls in flight evenly over the servers.
     *
     * @param onStarted receives each session once its Start is acknowledged
     */
    public LoginJob(
            List<RadiusPorts> servers,
            Subscribers subscribers,
            LoopbackRadiusClient client,
            Consumer<PppoeSession> onStarted) {
        this.onStarted = onStarted;
        this.servers = servers;
        this.subscribers = subscribers;
        this.client = client;
        this.job = subscribers.job("login", this::requestAccess);
    }

    /** Returns a job that logs the subscribers in again without a Stop, as after an outage of the access network. */
    public Job reconnect() {
        return FunctionJob.of(
                "reconnect", ticket -> requestAccess(subscribers.redialing((int) ticket.number()), ticket));
    }

    private RadiusPorts server(Ticket ticket) {
        return servers.get(ticket.slot() % servers.size());
    }

    @Override
    public List<String> kinds() {
        return job.kinds();
    }

    @Override
    public void start(Ticket ticket) {
        job.start(ticket);
    }

    private void requestAccess(PppoeSubscriber subscriber, Ticket ticket) {
        exchange(
                client,
                server(ticket).authentication(),
                BngRequests.access(subscriber),
                RadiusMessage.ACCESS_ACCEPT,
                ticket,
                accept -> PppoeSession.accepted(subscriber, accept)
                        .ifPresentOrElse(
                                session -> startAccounting(session, ticket), () -> ticket.failed(0, "NO_ADDRESS")));
    }

    private void startAccounting(PppoeSession session, Ticket ticket) {
        subscribers.recordAddress(session.subscriber(), session.address());
        exchange(
                client,
                server(ticket).accounting(),
                BngRequests.start(session),
                RadiusMessage.ACCOUNTING_RESPONSE,
                ticket,
                response -> {
                    onStarted.accept(session);
                    ticket.succeeded(0);
                });
    }

    /** Passes the expected response to {@code next}, or else fails the ticket. */
    static void exchange(
            LoopbackRadiusClient client,
            int port,
            RadiusMessage request,
            int expectedCode,
            Ticket ticket,
            Consumer<RadiusMessage> next) {
        var unused = client.send(port, request).whenComplete((response, thrown) -> {
            if (thrown != null) {
                ticket.failed(0, thrown instanceof TimeoutException ? "TIMEOUT" : "CONNECTION");
            } else if (response.code() == expectedCode) {
                next.accept(response);
            } else {
                ticket.failed(0, "REJECTED");
            }
        });
    }
}
