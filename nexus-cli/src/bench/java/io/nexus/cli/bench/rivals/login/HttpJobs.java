package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.rivals.client.ExchangeLoop;
import io.nexus.cli.bench.rivals.client.HttpReply;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Calls the RADIUS access route and the plain allocation route. Each slot keeps a connection to one node. Thread-safe. */
public final class HttpJobs {
    private static final String ALLOCATE_PATH = "/api/v1/allocations";
    private static final String IPV4 = "\"(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})\"";
    private static final Pattern ALLOCATED = Pattern.compile("\"ip\": ?" + IPV4);
    private static final Pattern FRAMED = Pattern.compile("\"reply:Framed-IP-Address\"[^}]*?" + IPV4);
    private static final String RLM_REST_HEADERS =
            "X-FreeRADIUS-Section: post-auth\r\nX-FreeRADIUS-Server: default\r\n";

    private final Subscribers subscribers;
    private final AccessTemplate template;
    private final List<ExchangeLoop.Endpoint> connectionBySlot;

    public HttpJobs(NexusBackend nexus, Subscribers subscribers, ExchangeLoop loop, int inFlight) {
        this.subscribers = subscribers;
        this.template = nexus.accessTemplate();
        List<Integer> ports = nexus.httpPorts();
        this.connectionBySlot = IntStream.range(0, inFlight)
                .mapToObj(slot -> loop.tcp(ports.get(slot % ports.size())))
                .toList();
    }

    public Job allocate() {
        return subscribers.job("allocate", (subscriber, ticket) -> {
            String body = "{\"subscriber_id\":\"" + subscriber.userName() + "\",\"pool_id\":\"" + subscriber.pool()
                    + "\",\"ttl\":" + Subscribers.LEASE_SECONDS + "}";
            call(post(ALLOCATE_PATH, "", body), ALLOCATED, subscriber, ticket);
        });
    }

    public Job access() {
        return subscribers.job(
                "access",
                (subscriber, ticket) -> call(
                        post(template.uri(subscriber), RLM_REST_HEADERS, template.body(subscriber)),
                        FRAMED,
                        subscriber,
                        ticket));
    }

    private static byte[] post(String uri, String headers, String body) {
        return ("POST " + uri + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n" + headers
                        + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private void call(byte[] request, Pattern address, PppoeSubscriber subscriber, Job.Ticket ticket) {
        connectionBySlot.get(ticket.slot()).exchange(request, new ExchangeLoop.ResponseReader() {
            @Override
            public @Nullable Runnable read(byte[] bytes, int length) throws ProtocolException {
                HttpReply reply = HttpReply.parse(bytes, length);
                return reply == null ? null : () -> complete(reply, address, subscriber, ticket);
            }

            @Override
            public void failed(String reason) {
                ticket.failed(0, reason);
            }
        });
    }

    private void complete(HttpReply reply, Pattern addressPattern, PppoeSubscriber subscriber, Job.Ticket ticket) {
        Matcher octets = addressPattern.matcher(reply.body());
        if (reply.status() != 200 && reply.status() != 201) {
            ticket.failed(0, "HTTP_" + reply.status());
        } else if (!octets.find()) {
            ticket.failed(0, "NO_ADDRESS");
        } else {
            long address = 0;
            for (int i = 1; i <= 4; i++) {
                address = (address << 8) | Integer.parseInt(octets.group(i));
            }
            subscribers.recordAddress(subscriber, address);
            ticket.succeeded(0);
        }
    }
}
