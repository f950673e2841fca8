package io.nexus.server.radius.transport;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.radius.UncommittedReports;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes each authentic request through the AAA server and the cluster to its response.
 *
 * <ul>
 *   <li>A login goes to the AAA server. Only an Access-Accept then needs a <em>decision</em>, a call of
 *       {@link RadiusDecisions}.
 *   <li>An accounting report goes to both at once, and is acknowledged when both have it (RFC 2866, section 4.1).
 *       If its commit is late or fails, {@link UncommittedReports} may permit the response all the same.
 *   <li>A report that {@link ReportDeferral} defers stays queued until its cycle ends or another decision starts.
 *   <li>A retransmission repeats only the step that has not finished and is not running.
 * </ul>
 *
 * <p>Few decisions run at once, so that each finishes within its deadline, and the others queue. Once the oldest has
 * queued for too long, the dispatcher <em>sheds</em> load: it admits only enough logins to keep a few of them queued, until a
 * second has passed without a drop behind a backlog. Only the endpoint's thread uses it.
 */
final class RequestDispatcher {
    static final int PENDING_MAX = 16_384;
    static final int DECISIONS_MAX = 512;
    /** Starting a decision is most of the thread's work, so the thread reads its sockets again after this many. */
    private static final int DECISIONS_PER_TURN = 32;

    private static final long SHEDDING_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int SHEDDING_QUEUE_MAX = 2 * DECISIONS_PER_TURN;
    /** To authenticate and record a dropped login costs a tenth of serving it, and the BNG retransmits it. */
    private static final int RECORDED_DROPS_PER_TICK = 5;

    private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** At the limit, a request of this age stops waiting for a live AAA server, to make room for a new one. */
    private static final long EVICTABLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long LOGIN_QUEUE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    /** Accounting and the later steps of an EAP exchange complete an admitted login, so they are dropped last. */
    private static final long FOLLOW_UP_QUEUE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** Includes a report's deferral, because the BNG's timeout does too. */
    private static final long COMMIT_LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(UncommittedReports.LATE_MILLIS);

    /** Overload drops no Interim-Update, so this bounds the queue that they form. */
    private static final int BACKLOG_MAX = PENDING_MAX / 2;

    private final Network network;
    private final RadiusDecisions decisions;
    private final PacketMonitor monitor;
    private final BooleanSupplier canServe;
    private final Upstreams upstreams;
    private final ReportDeferral deferral;
    private final ResponseCache cache = new ResponseCache();
    /** In the order of admission. */
    private final Map<PendingRequest.Key, PendingRequest> pending = new LinkedHashMap<>();

    private final DecisionQueue queue = new DecisionQueue();
    private int runningDecisions;
    private boolean isStartScheduled;
    private long shedsUntilNanos;
    /** The logins admitted since decisions last started. The AAA server has them, and they will join the queue. */
    private int recentLogins;

    private int dropsInTick;

    /** @param canServe tells whether this node is in contact with a majority */
    RequestDispatcher(
            Network network,
            RadiusDecisions decisions,
            PacketMonitor monitor,
            BooleanSupplier canServe,
            InstantSource clock) {
        this.network = network;
        this.decisions = decisions;
        this.monitor = monitor;
        this.canServe = canServe;
        this.shedsUntilNanos = network.nanos();
        this.upstreams = new Upstreams(network, monitor, this::onUpstreamResponse);
        this.deferral = new ReportDeferral(network, clock, this::scheduleDecisions);
    }

    /** Drops a new login before its signature is checked, if the dispatcher sheds load. Returns whether it did. */
    boolean shed(Network.Socket socket, InetSocketAddress source, RadiusMessage message) {
        if (dropsInTick < RECORDED_DROPS_PER_TICK
                || message.code() != RadiusMessage.ACCESS_REQUEST
                || message.has(Attribute.STATE)
                || !isOverloaded(false)) {
            return false;
        }
        PendingRequest.Key key = new PendingRequest.Key(socket, source, message.identifier());
        if (pending.containsKey(key) || cache.contains(key, message.authenticator())) {
            return false;
        }
        monitor.dropped(DropCause.OVERLOADED, source, "the node sheds logins", network.nanos());
        return true;
    }

    /** @param portCode the code of the requests that the socket serves */
    void receive(Network.Socket socket, int portCode, ClientPacket packet, Signers signers) {
        RadiusMessage message = packet.message();
        PendingRequest request = new PendingRequest(
                new PendingRequest.Key(socket, packet.source(), message.identifier()),
                packet,
                signers,
                network.nanos());
        if (message.code() == RadiusMessage.STATUS_SERVER) {
            answerStatus(request, portCode);
            return;
        }
        byte[] response = cache.find(request.key, message.authenticator());
        if (response != null) {
            monitor.retransmitted();
            send(request, response);
            return;
        }
        PendingRequest earlier = pending.get(request.key);
        if (earlier != null && Arrays.equals(earlier.packet.message().authenticator(), message.authenticator())) {
            monitor.retransmitted();
            advance(earlier);
            return;
        }
        if (earlier != null) {
            giveUp(earlier);
        }
        admit(request);
    }

    /** RFC 5997, section 4.4: a proxy answers for itself, and does not forward the request. */
    private void answerStatus(PendingRequest request, int portCode) {
        if (canServe.getAsBoolean()) {
            int code = portCode == RadiusMessage.ACCESS_REQUEST
                    ? RadiusMessage.ACCESS_ACCEPT
                    : RadiusMessage.ACCOUNTING_RESPONSE;
            RadiusMessage response = withProxyStates(new RadiusMessage(code, 0, List.of()), request);
            send(request, sign(request, response));
        } else {
            drop(DropCause.UNAVAILABLE, request, "Status-Server");
        }
    }

    private void admit(PendingRequest request) {
        RadiusMessage message = request.packet.message();
        boolean isFollowUp = request.packet.isAccounting() || message.has(Attribute.STATE);
        if ((isOverloaded(isFollowUp) && !survivesOverload(request.packet)) || !makeRoom()) {
            dropsInTick++;
            drop(DropCause.OVERLOADED, request, pending.size() + " requests are pending");
            abandonCommit(request);
        } else if (!isFollowUp && message.has(Attribute.EAP_MESSAGE) && !canServe.getAsBoolean()) {
            // The BNG must fail over now, because it will send the rest of the exchange to the node that responds.
            drop(DropCause.UNAVAILABLE, request, "this node sees no majority");
        } else {
            pending.put(request.key, request);
            recentLogins += isFollowUp ? 0 : 1;
            monitor.received(request.packet);
            request.dueNanos += deferral.admit(request.packet);
            advance(request);
        }
    }

    private boolean isOverloaded(boolean isFollowUp) {
        return isFollowUp
                ? isLate(FOLLOW_UP_QUEUE_NANOS_MAX)
                : isLate(LOGIN_QUEUE_NANOS_MAX)
                        || (network.nanos() - shedsUntilNanos < 0
                                && queue.logins() + recentLogins >= SHEDDING_QUEUE_MAX);
    }

    /** A node that has just started is slow for a few seconds. A drop would gain nothing while it has few requests. */
    private boolean isLate(long queueNanosMax) {
        return runningDecisions + queue.size() > DECISIONS_MAX && queueNanos() > queueNanosMax;
    }

    private long queueNanos() {
        return queue.delayNanos(network.nanos());
    }

    /** A BNG may end a session whose Interim-Update is dropped, and billing must get all records without a majority. */
    private boolean survivesOverload(ClientPacket packet) {
        return packet.isInterimUpdate() || (packet.isAccounting() && !canServe.getAsBoolean());
    }

    /** Without a majority, decisions back up until they time out, so a report does not join them. */
    private boolean skipsCommit(PendingRequest request) {
        boolean isBehind =
                queueNanos() > FOLLOW_UP_QUEUE_NANOS_MAX || (queue.hasPostponed() && request.packet.isInterimUpdate());
        return request.packet.isAccounting() && isBehind && (queue.size() >= BACKLOG_MAX || !canServe.getAsBoolean());
    }

    /** A request that waits for a retransmission or a silent AAA server gives way, so that an outage blocks no others. */
    private boolean makeRoom() {
        if (pending.size() >= PENDING_MAX) {
            PendingRequest oldest = pending.values().iterator().next();
            boolean isStalled = oldest.slot == null
                    || !oldest.slot.port().isLive()
                    || network.nanos() - oldest.admittedNanos >= EVICTABLE_NANOS;
            if (!oldest.isDeciding && isStalled) {
                giveUp(oldest);
            }
        }
        return pending.size() < PENDING_MAX && queue.size() < PENDING_MAX;
    }

    /** Starts or repeats the steps that the request still needs. */
    private void advance(PendingRequest request) {
        if (awaitsUpstream(request)) {
            upstreams.send(request);
        }
        boolean needsDecision = request.packet.isAccounting() ? !request.isCommitted : request.upstreamResponse != null;
        if (!needsDecision || request.isDeciding) {
            return;
        }
        if (skipsCommit(request)) {
            drop(
                    canServe.getAsBoolean() ? DropCause.OVERLOADED : DropCause.UNAVAILABLE,
                    request,
                    "the commit was skipped");
            abandonCommit(request);
            checkReplica(request);
        } else {
            request.isDeciding = true;
            request.queuedNanos = network.nanos();
            queue.add(request);
            if (request.dueNanos - request.queuedNanos <= ReportDeferral.TRANSIT_NANOS) {
                scheduleDecisions();
            }
        }
    }

    private static boolean awaitsUpstream(PendingRequest request) {
        return request.upstreamResponse == null && request.packet.client().mode() == RadiusClient.Mode.PROXY;
    }

    private void onUpstreamResponse(PendingRequest request, RadiusMessage received) {
        RadiusMessage response = withProxyStates(received, request);
        request.upstreamResponse = response;
        if (response.code() == RadiusMessage.ACCESS_ACCEPT) {
            advance(request);
        } else if (request.packet.isAccounting()) {
            acknowledgeIfReady(request);
        } else {
            if (response.code() == RadiusMessage.ACCESS_REJECT) {
                decisions.onUpstreamReject(request.packet, response);
            }
            respond(request, response);
        }
    }

    private boolean canStartDecision() {
        return runningDecisions < DECISIONS_MAX && !queue.isEmpty();
    }

    private void scheduleDecisions() {
        if (!isStartScheduled && canStartDecision()) {
            isStartScheduled = true;
            network.execute(this::startDecisions);
        }
    }

    private void startDecisions() {
        isStartScheduled = false;
        recentLogins = 0;
        for (int i = 0; i < DECISIONS_PER_TURN && canStartDecision(); i++) {
            PendingRequest request = queue.remove();
            if (!request.isEnded || commitsAfterItsEnd(request)) {
                runningDecisions++;
                var unused = Futures.guarded(() -> decide(request))
                        .whenComplete((response, thrown) -> network.execute(
                                () -> onDecided(request, thrown == null ? response : Optional.empty(), thrown)));
            } else {
                abandonCommit(request);
            }
        }
        scheduleDecisions();
    }

    /**
     * A BNG does not repeat an acknowledged report. A sender of copies repeats none: it awaits no response, so it may reuse
     * the Identifier of a deferred report.
     */
    private boolean commitsAfterItsEnd(PendingRequest request) {
        return (request.isDispensable || request.isDeferred())
                && network.nanos() - request.admittedNanos < LIFETIME_NANOS;
    }

    /** Yields the response of a login, or nothing for a report. */
    private CompletableFuture<Optional<RadiusMessage>> decide(PendingRequest request) {
        return request.packet.isAccounting()
                ? decisions
                        .account(request.packet, Math.max(0, request.dueNanos - network.nanos()))
                        .thenApply(committed -> Optional.empty())
                : decisions
                        .login(request.packet, Objects.requireNonNull(request.upstreamResponse))
                        .thenApply(Optional::of);
    }

    private void onDecided(PendingRequest request, Optional<RadiusMessage> response, @Nullable Throwable thrown) {
        runningDecisions--;
        request.isDeciding = false;
        scheduleDecisions();
        if (thrown != null) {
            Problem failure = Problems.of(thrown);
            monitor.dropped(DropCause.UNAVAILABLE, request.packet.source(), failure.message(), network.nanos());
            if (request.isReplicaChecked) {
                abandonCommit(request); // even a rate limit may strike after the response
            }
            request.isOverdue = true;
            if (UncommittedReports.isOutage(failure)) {
                checkReplica(request);
            }
        } else if (response.isEmpty()) {
            request.isCommitted = true;
            acknowledgeIfReady(request);
        } else if (!request.isEnded) {
            respond(request, response.get());
        }
    }

    private void abandonCommit(PendingRequest request) {
        if (request.packet.isInterimUpdate() || request.packet.isStart()) {
            decisions.onReportDropped();
        }
    }

    /** Asks whether a report that still lacks its commit may be acknowledged without it. */
    private void checkReplica(PendingRequest request) {
        request.isOverdue = true;
        if (request.packet.isAccounting() && !request.isCommitted && !request.isEnded) {
            request.isReplicaChecked = true;
            var unused = decisions
                    .mayAcknowledgeUncommitted(request.packet)
                    .thenAccept(isDispensable -> network.execute(() -> {
                        request.isDispensable = isDispensable;
                        acknowledgeIfReady(request);
                    }));
        }
    }

    private void acknowledgeIfReady(PendingRequest report) {
        if (!report.isEnded && !awaitsUpstream(report) && (report.isCommitted || report.isDispensable)) {
            respond(
                    report,
                    report.upstreamResponse != null
                            ? report.upstreamResponse
                            : withProxyStates(
                                    new RadiusMessage(RadiusMessage.ACCOUNTING_RESPONSE, 0, List.of()), report));
        }
    }

    /** RFC 2865, section 5.33: a response has the request's Proxy-State attributes, in their order. */
    private static RadiusMessage withProxyStates(RadiusMessage response, PendingRequest request) {
        List<Attribute> states = request.packet.message().all(Attribute.PROXY_STATE);
        if (states.equals(response.all(Attribute.PROXY_STATE))) {
            return response;
        }
        List<Attribute> attributes = new ArrayList<>(response.attributes());
        attributes.removeIf(attribute -> attribute.type() == Attribute.PROXY_STATE);
        attributes.addAll(states);
        return response.with(attributes);
    }

    private void respond(PendingRequest request, RadiusMessage response) {
        end(request);
        if (PacketSigner.signedSize(response) > RadiusMessage.BYTES_MAX) {
            drop(DropCause.TOO_LARGE, request, "the response");
            return;
        }
        byte[] datagram = sign(request, response);
        cache.put(request.key, request.packet.message().authenticator(), datagram, network.nanos());
        deferral.responded(request.packet);
        monitor.responded(response, request.isCommitted);
        send(request, datagram);
    }

    private static byte[] sign(PendingRequest request, RadiusMessage response) {
        return request.signers
                .client()
                .signResponse(
                        response.withIdentifier(request.key.identifier()),
                        request.packet.message().authenticator());
    }

    private void send(PendingRequest request, byte[] datagram) {
        try {
            request.key.socket().send(datagram, request.key.source());
        } catch (IOException e) {
            drop(DropCause.SEND_FAILED, request, e.toString());
        }
    }

    /** A failed decision has been counted already, so only a silent AAA server or a slow decision counts here. */
    private void giveUp(PendingRequest request) {
        if (request.slot != null) {
            drop(
                    DropCause.UPSTREAM_TIMEOUT,
                    request,
                    "upstream " + request.slot.port().address());
        } else if (request.isDeciding && (request.isOverdue || !request.isDeferred())) {
            drop(DropCause.OVERLOADED, request, "the client gave up before the decision");
        }
        end(request);
    }

    private void end(PendingRequest request) {
        request.isEnded = true;
        upstreams.cancel(request);
        pending.remove(request.key);
    }

    private void drop(DropCause cause, PendingRequest request, String detail) {
        monitor.dropped(cause, request.packet.source(), detail, network.nanos());
        if (request.packet.message().code() == RadiusMessage.ACCESS_REQUEST && cause != DropCause.SEND_FAILED) {
            decisions.onLoginDropped(request.packet, cause);
        }
    }

    /** Ends what has outlived its time. Call it several times a second. */
    void tick() {
        long now = network.nanos();
        if (dropsInTick > 0 && !queue.isEmpty()) {
            shedsUntilNanos = now + SHEDDING_NANOS;
        }
        dropsInTick = 0;
        recentLogins = 0;
        while (!pending.isEmpty()) {
            PendingRequest oldest = pending.values().iterator().next();
            if (now - oldest.admittedNanos < LIFETIME_NANOS) {
                break;
            }
            giveUp(oldest);
        }
        for (PendingRequest request : pending.values()) {
            if (now - request.admittedNanos < COMMIT_LATE_NANOS) {
                break;
            }
            if (!request.isOverdue) {
                checkReplica(request);
            }
        }
        cache.evict(now);
    }

    int pendingRequests() {
        return pending.size();
    }

    UpstreamPorts upstreamPorts() {
        return upstreams.ports();
    }
}
