package io.nexus.server.radius.transport;

import com.google.common.net.InetAddresses;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.error.StatusTable;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.RadiusMeters;
import io.nexus.server.access.AccessControl;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.access.AuditEvent;
import io.nexus.server.config.LoginExemption;
import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.radius.CrossNamedPool;
import io.nexus.server.radius.LogLimiter;
import io.nexus.server.radius.LoginOptions;
import io.nexus.server.radius.LoginRefusedException;
import io.nexus.server.radius.RadiusAccess;
import io.nexus.server.radius.RadiusAccounting;
import io.nexus.server.radius.RadiusServices;
import io.nexus.server.radius.packet.AttributeText;
import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.bng.BngEvidence;
import io.nexus.statemachine.model.Reason;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the endpoint's logins and reports to the services that rlm_rest calls too. It does for UDP what
 * conf/freeradius/policy.d/nexus does in FreeRADIUS. Thread-safe; never blocks.
 */
public final class ClusterDecisions implements RadiusDecisions {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDecisions.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /** Both transports have the same access rules. */
    private static final String LOGIN_OPERATION = "POST /api/v1/radius/access";

    private static final String REPORT_OPERATION = "POST /api/v1/radius/accounting";

    /** A cluster that awaits its restore does not know which logins need an address, so it must not pass any on without one. */
    private static final Problem NO_POOLS = Problem.retry(
            Reason.STALE_READ,
            Duration.ofSeconds(1),
            "This node knows no pool, so the proxy answers no login. Create a pool, or restore a backup.");

    private static final String USER_NAME = "User-Name";

    private static final byte EAP_FAILURE = 4;
    private static final byte EAP_HEADER_BYTES = 4;

    private final RadiusAccess logins;
    private final RadiusAccounting reports;
    private final AccessControl access;
    private final LoginRefusals refusals;
    private final Supplier<RadiusClients> clients;
    private final String path;
    private final Duration timeout;
    private final Meters meters;
    private final RadiusMeters loginMeters;
    private final RadiusMeters reportMeters;
    private final LogLimiter refusalLog = new LogLimiter(LOG_INTERVAL);
    private final LogLimiter skipLog = new LogLimiter(LOG_INTERVAL);

    /** @param timeout the time that the cluster has for one login or report */
    public ClusterDecisions(
            RadiusServices services,
            AccessControl access,
            Duration timeout,
            Meters meters,
            String nodeName,
            Supplier<RadiusClients> clients) {
        this.clients = clients;
        this.path = BngEvidence.Path.ofNode(nodeName);
        this.logins = services.access();
        this.reports = services.accounting();
        this.access = access;
        this.refusals = new LoginRefusals(logins.refusals(), access);
        this.timeout = timeout;
        this.meters = meters;
        this.loginMeters = new RadiusMeters(meters, "access");
        this.reportMeters = new RadiusMeters(meters, "accounting");
    }

    @Override
    public CompletableFuture<RadiusMessage> login(ClientPacket request, RadiusMessage accept) {
        RadiusClient client = request.client();
        UpstreamAccept upstream = new UpstreamAccept(accept);
        Map<String, List<String>> attributes = attributesOf(request);
        String user = authenticatedName(first(attributes, USER_NAME), upstream.all(USER_NAME));
        attributes.put(USER_NAME, List.of(user));
        // The reply overrides what the request asks for. The user name is the authenticated one already.
        Function<String, List<String>> values =
                name -> name.equals(USER_NAME) || upstream.all(name).isEmpty()
                        ? attributes.getOrDefault(name, List.of())
                        : upstream.all(name);
        boolean isStaticOnly = upstream.startsNoSession(attributes)
                || isExempt(client.replyRules().noAddress(), values);
        boolean mayGetAddresses =
                !isStaticOnly && (!client.pools().isEmpty() || user.contains("@") || upstream.namesPool());
        if (upstream.isTunnelled() || isExempt(client.replyRules().ignored(), values)) {
            return CompletableFuture.completedFuture(accept);
        }
        if (!isStaticOnly && isClusterEmpty(request)) {
            refusals.failed(request, NO_POOLS);
            return CompletableFuture.failedFuture(NO_POOLS.exception());
        }
        if (!mayGetAddresses && !upstream.claimsAddresses()) {
            if (!isStaticOnly) {
                attributes.putAll(upstream.replyAttributes());
                logins.observer()
                        .passedWithoutPool(
                                new RadiusPacket(attributes, "", "", 0), access.scopeOf(client.credential()));
            }
            return CompletableFuture.completedFuture(accept);
        }
        Admission admission = admit(LOGIN_OPERATION, request);
        Problem denial = admission.refusal();
        if (denial != null) {
            refusals.failed(request, denial);
        }
        return call(
                        admission,
                        loginMeters,
                        client,
                        context -> allocate(
                                request,
                                attributes,
                                upstream,
                                client.replyRules().alwaysSendsClass() || !accept.has(Attribute.CLASS),
                                isStaticOnly,
                                context))
                .exceptionallyCompose(thrown -> denial == null
                                && LoginRefusedException.isRejected(
                                        thrown, client.replyRules().reauthenticates())
                        ? CompletableFuture.completedFuture(reject(request, Problems.of(thrown)))
                        : CompletableFuture.failedFuture(thrown));
    }

    private boolean isClusterEmpty(ClientPacket request) {
        CallContext context = access.readContextAs(
                request.client().credential(), LOGIN_OPERATION, request.source().getAddress());
        return context != null && context.directory().isClusterEmpty();
    }

    @Override
    public void onUpstreamReject(ClientPacket request, RadiusMessage reject) {
        refusals.rejectedUpstream(request, reject);
    }

    @Override
    public void onLoginDropped(ClientPacket request, DropCause cause) {
        refusals.dropped(request, cause);
    }

    private CompletableFuture<RadiusMessage> allocate(
            ClientPacket request,
            Map<String, List<String>> attributes,
            UpstreamAccept upstream,
            boolean sendsClass,
            boolean isStaticOnly,
            CallContext context) {
        RadiusClient client = request.client();
        List<String> pools = client.pools().stream()
                .map(pool -> expand("pools", pool, attributes, request))
                .toList();
        String subscriber = expand("subscriber_id", client.subscriberId(), attributes, request);
        attributes.putAll(upstream.replyAttributes());
        RadiusPacket login = new RadiusPacket(attributes, subscriber, "", 0);
        return logins.accept(
                        login,
                        new LoginOptions(
                                pools,
                                client.space(),
                                true,
                                sendsClass,
                                null,
                                null,
                                client.interimInterval(),
                                client.replyRules().netmask(),
                                isStaticOnly),
                        additions -> upstream.hasAmpleRoomFor(additions)
                                || fits(upstream.mergedWith(withoutClass(additions), this::logSkipped)),
                        context)
                .thenApply(additions -> {
                    UpstreamAccept kept = upstream.without(CrossNamedPool.served(login, additions, context));
                    RadiusMessage reply = kept.mergedWith(additions, this::logSkipped);
                    // Reports find their lease without a Class too.
                    return fits(reply) ? reply : kept.mergedWith(withoutClass(additions), this::logSkipped);
                });
    }

    private static boolean fits(RadiusMessage reply) {
        return PacketSigner.signedSize(reply) <= RadiusMessage.BYTES_MAX;
    }

    private static Map<String, List<String>> withoutClass(Map<String, List<String>> additions) {
        Map<String, List<String>> rest = new TreeMap<>(additions);
        rest.remove(ClassAttribute.NAME);
        return rest;
    }

    private String expand(String key, String template, Map<String, List<String>> attributes, ClientPacket request) {
        String text = AttributeTemplate.expand(template, attributes);
        if (text == null) {
            Problem problem = Problem.field(key, "the request lacks an attribute that %s names", template);
            refusals.failed(request, problem);
            throw problem.exception();
        }
        return text;
    }

    /**
     * Returns the name in the reply if there is one (RFC 2865, section 5.1). A name without a realm takes the request's:
     * {@code jane} for {@code anonymous@acme.example} is {@code jane@acme.example}.
     */
    private static String authenticatedName(String requested, List<String> replied) {
        String name = replied.isEmpty() ? "" : replied.get(replied.size() - 1).replaceFirst("\0+$", "");
        if (name.isEmpty()) {
            return requested;
        }
        int realmStart = requested.lastIndexOf('@');
        return name.contains("@") || realmStart < 0 ? name : name + requested.substring(realmStart);
    }

    /**
     * The user may see a Reply-Message, so it omits the problem's text, which can name other subscribers. With EAP, there is
     * an EAP-Failure instead (RFC 3579, sections 2.6.3 and 2.6.5).
     */
    private RadiusMessage reject(ClientPacket request, Problem problem) {
        logRefusal("login", request, problem);
        Attribute eap = request.message().first(Attribute.EAP_MESSAGE);
        List<Attribute> attributes = new ArrayList<>();
        if (eap == null) {
            attributes.add(Attribute.text(Attribute.REPLY_MESSAGE, "No address was assigned: " + problem.reason()));
        } else {
            byte identifier = eap.value().length > 1 ? eap.value()[1] : 0;
            attributes.add(
                    new Attribute(Attribute.EAP_MESSAGE, new byte[] {EAP_FAILURE, identifier, 0, EAP_HEADER_BYTES}));
        }
        attributes.addAll(request.message().all(Attribute.PROXY_STATE));
        return new RadiusMessage(RadiusMessage.ACCESS_REJECT, 0, attributes);
    }

    /** Yields the final refusal, if there is one. */
    @Override
    public CompletableFuture<Optional<Problem>> account(ClientPacket request) {
        return account(request, 0);
    }

    @Override
    public CompletableFuture<Optional<Problem>> account(ClientPacket request, long deferralNanos) {
        RadiusClient client = request.client();
        RadiusPacket packet = reportOf(request);
        if (ExemptionMatcher.anyMatches(client.replyRules().ignored(), packet::values)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Admission admission = admit(REPORT_OPERATION, request);
        return Futures.either(
                call(admission, reportMeters, client, context -> {
                    if (packet.isCopy()) {
                        observeCopy(client, packet, context);
                    }
                    return reports.report(
                            packet, client.space(), client.ignoresAccountingOn(), context.deferredBy(deferralNanos));
                }),
                done -> CompletableFuture.completedFuture(Optional.empty()),
                problem -> {
                    // A denial concerns the entry's credential. If Nexus acknowledged the report, a live session's
                    // lease would expire.
                    if (!StatusTable.isFinal(problem.reason()) || problem.reason() == Reason.PERMISSION_DENIED) {
                        return CompletableFuture.failedFuture(problem.exception());
                    }
                    logRefusal("accounting packet", request, problem);
                    return CompletableFuture.completedFuture(Optional.of(problem));
                });
    }

    @Override
    public CompletableFuture<Boolean> mayAcknowledgeUncommitted(ClientPacket request) {
        RadiusClient client = request.client();
        CallContext context = access.readContextAs(
                client.credential(), REPORT_OPERATION, request.source().getAddress());
        return context == null
                ? CompletableFuture.completedFuture(false)
                : reports.uncommitted().mayAcknowledge(reportOf(request), client.space(), context);
    }

    @Override
    public void onReportDropped() {
        reports.dropped().record();
    }

    /** Checks the user's next login against the proxy entry for the copy's NAS address, or else the shadow entry. */
    private void observeCopy(RadiusClient shadow, RadiusPacket copy, CallContext context) {
        RadiusClient future = Stream.of(copy.nasIpv4(), copy.nasIpv6())
                .filter(address -> !address.isEmpty())
                .map(address -> clients.get().find(InetAddresses.forString(address)))
                .filter(entry -> entry != null && entry.mode() == RadiusClient.Mode.PROXY)
                .findFirst()
                .orElse(shadow);
        if (!ExemptionMatcher.anyMatches(future.replyRules().noAddress(), copy::values)) {
            List<String> pools = future.pools().stream()
                    .map(pool -> Objects.requireNonNullElse(AttributeTemplate.expand(pool, copy.attributes()), pool))
                    .toList();
            logins.observer().copied(copy, pools, shadow.space(), context);
        }
    }

    RadiusPacket reportOf(ClientPacket request) {
        Map<String, List<String>> attributes = attributesOf(request);
        String subscriber = AttributeTemplate.expand(request.client().subscriberId(), attributes);
        if (subscriber == null) {
            attributes.remove(USER_NAME); // it might equal another subscriber's id
        }
        boolean isProxy = request.client().mode() == RadiusClient.Mode.PROXY;
        attributes.put(RadiusPacket.MODE, List.of(isProxy ? "proxy" : "shadow"));
        attributes.put(
                RadiusPacket.PATH,
                List.of(isProxy ? path : path + " from " + first(attributes, "Packet-Src-IP-Address")));
        return new RadiusPacket(attributes, subscriber == null ? "" : subscriber, "", request.receivedSeconds());
    }

    /** Returns the request as rlm_rest sends it. FreeRADIUS' module preprocess has added a missing NAS address by then. */
    static Map<String, List<String>> attributesOf(ClientPacket request) {
        InetAddress source = request.source().getAddress();
        boolean isIpv4 = source instanceof Inet4Address;
        String name = isIpv4 ? "NAS-IP-Address" : "NAS-IPv6-Address";
        Attribute address =
                new Attribute(isIpv4 ? Attribute.NAS_IP_ADDRESS : Attribute.NAS_IPV6_ADDRESS, source.getAddress());
        List<String> sourceText = List.of(first(AttributeDictionary.decode(List.of(address)), name));
        Map<String, List<String>> attributes =
                AttributeDictionary.decode(request.message().attributes());
        attributes.putIfAbsent(name, sourceText);
        attributes.put("Packet-Src-IP-Address", sourceText);
        attributes.put(
                "Packet-Authentication-Vector",
                List.of("0x" + HexFormat.of().formatHex(request.message().authenticator())));
        return attributes;
    }

    private static String first(Map<String, List<String>> attributes, String name) {
        return attributes.getOrDefault(name, List.of("")).get(0);
    }

    private Admission admit(String operation, ClientPacket request) {
        return access.admitAs(
                request.client().credential(), operation, request.source().getAddress());
    }

    /** Calls a service unless access control has refused, and records the result in the metrics and the audit log. */
    private <T> CompletableFuture<T> call(
            Admission admission,
            RadiusMeters radiusMeters,
            RadiusClient client,
            Function<CallContext, CompletableFuture<T>> service) {
        long startNanos = System.nanoTime();
        return Futures.guarded(() -> service.apply(admission.context(startNanos + timeout.toNanos())))
                .handle((value, thrown) -> {
                    Problem problem = thrown == null ? null : Problems.of(thrown);
                    String reason = problem == null ? null : problem.reason().name();
                    radiusMeters.record(System.nanoTime() - startNanos, reason);
                    meters.countRejection(reason);
                    admission.finish(
                            reason == null ? AuditEvent.OK : reason, () -> Map.of("radius_client", client.name()));
                    if (problem != null) {
                        throw thrown.getCause() instanceof LoginRefusedException refusal
                                ? refusal
                                : problem.exception();
                    }
                    return value;
                });
    }

    private void logRefusal(String kind, ClientPacket request, Problem problem) {
        if (refusalLog.tryAcquire()) {
            LOG.atWarn()
                    .addKeyValue("client", request.client().name())
                    .addKeyValue("source", request.source().getAddress().getHostAddress())
                    .addKeyValue("user", AttributeText.identifier(first(attributesOf(request), USER_NAME)))
                    .addKeyValue("reason", problem.reason())
                    .log("Refused a RADIUS {}. {}", kind, problem.message());
        }
    }

    private void logSkipped(String attribute, String cause) {
        if (skipLog.tryAcquire()) {
            LOG.atWarn()
                    .addKeyValue("attribute", attribute)
                    .addKeyValue("cause", cause)
                    .log("An Access-Accept lacks one of the ISP's radius_attributes. Let the AAA server send it.");
        }
    }

    private static boolean isExempt(List<LoginExemption> rules, Function<String, List<String>> undecoded) {
        return ExemptionMatcher.anyMatches(
                rules,
                name -> undecoded.apply(name).stream()
                        .map(AttributeText::decode)
                        .toList());
    }
}
