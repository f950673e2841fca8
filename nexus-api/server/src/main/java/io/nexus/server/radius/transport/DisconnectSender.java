package io.nexus.server.radius.transport;

import static java.util.Map.entry;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.Problem;
import io.nexus.server.access.RateLimiter;
import io.nexus.server.radius.disconnect.DisconnectPlan;
import io.nexus.server.radius.disconnect.DisconnectService;
import io.nexus.server.radius.disconnect.DisconnectService.Result;
import io.nexus.server.radius.disconnect.DisconnectService.Status;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.PortUnreachableException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The Dynamic Authorization Client of RFC 5176. Each exchange has its own socket and thread, apart from the packet path
 * of {@link RadiusEndpoint}. Thread-safe; never blocks.
 */
public final class DisconnectSender implements DisconnectService.Sender, AutoCloseable {
    /** The wait after each transmission of a request. */
    public static final List<Duration> WAITS =
            List.of(Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofSeconds(2));

    static final int REQUESTS_PER_SECOND_MAX = 50;
    private static final int EXCHANGES_MAX = 16;

    /** RFC 5176, section 3.5. */
    private static final Map<Integer, String> ERROR_CAUSES = Map.ofEntries(
            entry(201, "Residual-Session-Context-Removed"),
            entry(202, "Invalid-EAP-Packet"),
            entry(401, "Unsupported-Attribute"),
            entry(402, "Missing-Attribute"),
            entry(403, "NAS-Identification-Mismatch"),
            entry(404, "Invalid-Request"),
            entry(405, "Unsupported-Service"),
            entry(406, "Unsupported-Extension"),
            entry(407, "Invalid-Attribute-Value"),
            entry(501, "Administratively-Prohibited"),
            entry(502, "Request-Not-Routable"),
            entry(503, "Session-Context-Not-Found"),
            entry(504, "Session-Context-Not-Removable"),
            entry(505, "Other-Proxy-Processing-Error"),
            entry(506, "Resources-Unavailable"),
            entry(507, "Request-Initiated"),
            entry(508, "Multiple-Session-Selection-Unsupported"));

    private final ExecutorService threads = Threads.daemons("radius-disconnect").onDemandPool(EXCHANGES_MAX);
    private final AtomicInteger identifiers = new AtomicInteger();
    private final @Nullable InetAddress ownAddress;
    private final List<Duration> waits;
    private final RateLimiter limiter;

    /**
     * Creates a sender.
     *
     * @param ownAddress the address by which the BNGs know this node; requests to its family leave from it
     * @param limiterClock the monotonic clock of the rate limit, in nanoseconds
     */
    public DisconnectSender(@Nullable InetAddress ownAddress, List<Duration> waits, LongSupplier limiterClock) {
        this.ownAddress = ownAddress;
        this.waits = List.copyOf(waits);
        this.limiter = new RateLimiter(limiterClock);
    }

    @Override
    public CompletableFuture<Result> send(DisconnectPlan.Request request, long deadlineNanos) {
        long waitNanos = limiter.acquire("", REQUESTS_PER_SECOND_MAX);
        if (waitNanos > 0) {
            return CompletableFuture.failedFuture(Problem.retry(
                            Reason.RATE_LIMITED,
                            Duration.ofNanos(waitNanos),
                            "This node sends at most %d Disconnect-Requests per second.",
                            REQUESTS_PER_SECOND_MAX)
                    .exception());
        }
        try {
            return CompletableFuture.supplyAsync(() -> exchange(request, deadlineNanos), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(Problem.retry(
                            Reason.OVERLOADED,
                            Duration.ofSeconds(1),
                            "This node is waiting for the responses to %d Disconnect-Requests.",
                            EXCHANGES_MAX)
                    .exception());
        }
    }

    private Result exchange(DisconnectPlan.Request request, long deadlineNanos) {
        InetAddress bng = request.destination().getAddress();
        InetAddress own =
                ownAddress != null && ownAddress.getAddress().length == bng.getAddress().length ? ownAddress : null;
        int transmissions = 0;
        try (DatagramSocket socket = new DatagramSocket(0, own)) {
            socket.setBroadcast(false);
            socket.connect(request.destination());
            Exchange exchange = new Exchange(socket, request, identifiers.getAndIncrement());
            for (Duration wait : waits) {
                long leftNanos = deadlineNanos - System.nanoTime();
                if (leftNanos <= 0 || threads.isShutdown()) {
                    break;
                }
                exchange.transmit();
                transmissions++;
                RadiusMessage response = exchange.receive(System.nanoTime() + Math.min(wait.toNanos(), leftNanos));
                if (response != null) {
                    return result(response);
                }
            }
            return failure(
                    transmissions,
                    exchange.sawInvalidResponse
                            ? "The response was not authentic. Check the shared secret."
                            : "The request timed out. Check that the BNG accepts this node's address and secret.");
        } catch (PortUnreachableException e) {
            return failure(transmissions, "The BNG's disconnect_port is closed.");
        } catch (IOException e) {
            return failure(transmissions, "This node cannot reach the BNG: " + e.getMessage());
        }
    }

    private static Result failure(int transmissions, String detail) {
        return new Result(transmissions == 0 ? Status.NOT_SENT : Status.NO_RESPONSE, detail, 0);
    }

    private static Result result(RadiusMessage response) {
        Status status = response.code() == RadiusMessage.DISCONNECT_ACK ? Status.ACK : Status.NAK;
        Attribute attribute = response.first(Attribute.ERROR_CAUSE);
        if (attribute == null || attribute.value().length != Integer.BYTES) {
            return new Result(status, "", 0);
        }
        int cause = ByteBuffer.wrap(attribute.value()).getInt();
        return new Result(
                status, ERROR_CAUSES.getOrDefault(cause, "Error-Cause " + Integer.toUnsignedString(cause)), cause);
    }

    /** Stops the retransmissions. */
    @Override
    public void close() {
        threads.shutdown();
    }

    /** One signed request. A retransmission repeats its octets, so that the BNG detects the duplicate. */
    private static final class Exchange {
        private final DatagramSocket socket;
        private final PacketSigner signer;
        private final RadiusMessage message;
        private final byte[] datagram;
        private boolean sawInvalidResponse;

        Exchange(DatagramSocket socket, DisconnectPlan.Request request, int identifier) throws UnknownHostException {
            this.socket = socket;
            signer = new PacketSigner(request.secret().bytes());
            message = new RadiusMessage(RadiusMessage.DISCONNECT_REQUEST, identifier, attributes(request));
            datagram = signer.signRequest(message);
        }

        private static List<Attribute> attributes(DisconnectPlan.Request request) throws UnknownHostException {
            List<Attribute> attributes = new ArrayList<>(List.of(
                    new Attribute(Attribute.ACCT_SESSION_ID, request.sessionId().getBytes(StandardCharsets.ISO_8859_1)),
                    new Attribute(Attribute.USER_NAME, request.userName().getBytes(StandardCharsets.ISO_8859_1)),
                    address(Attribute.FRAMED_IP_ADDRESS, request.framedIpAddress(), 4),
                    Attribute.text(Attribute.NAS_IDENTIFIER, request.nas().name()),
                    address(Attribute.NAS_IP_ADDRESS, request.nas().ipv4(), 4),
                    address(Attribute.NAS_IPV6_ADDRESS, request.nas().ipv6(), 16),
                    Attribute.integer(
                            Attribute.EVENT_TIMESTAMP, (int) Instant.now().getEpochSecond())));
            attributes.removeIf(attribute -> attribute.value().length == 0);
            return attributes;
        }

        /** Returns an empty attribute unless the literal is an address with that many octets. */
        private static Attribute address(int type, String literal, int octets) throws UnknownHostException {
            byte[] value = literal.isEmpty()
                    ? new byte[0]
                    : InetAddress.getByName(literal).getAddress();
            return new Attribute(type, value.length == octets ? value : new byte[0]);
        }

        void transmit() throws IOException {
            socket.send(new DatagramPacket(datagram, datagram.length));
        }

        /** Returns the first authentic response, or null if none arrives in time. */
        @Nullable
        RadiusMessage receive(long untilNanos) throws IOException {
            byte[] buffer = new byte[RadiusMessage.BYTES_MAX];
            for (long left = untilNanos - System.nanoTime(); left > 0; left = untilNanos - System.nanoTime()) {
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                socket.setSoTimeout((int) TimeUnit.NANOSECONDS.toMillis(left) + 1);
                try {
                    socket.receive(packet);
                    RadiusMessage response = RadiusMessage.parse(buffer, packet.getLength());
                    if (isAuthentic(response)) {
                        return response;
                    }
                    sawInvalidResponse = true;
                } catch (ProtocolException e) {
                    sawInvalidResponse = true;
                } catch (SocketTimeoutException e) {
                    return null;
                }
            }
            return null;
        }

        /** RFC 5176 makes Message-Authenticator optional, and the Response Authenticator covers the whole packet. */
        private boolean isAuthentic(RadiusMessage response) {
            return response.identifier() == message.identifier()
                    && (response.code() == RadiusMessage.DISCONNECT_ACK
                            || response.code() == RadiusMessage.DISCONNECT_NAK)
                    && signer.verifyResponse(response, PacketSigner.authenticatorOf(datagram))
                            != PacketSigner.Verdict.WRONG;
        }
    }
}
