package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.InetAddresses;
import io.nexus.cluster.common.concurrent.Scheduler;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.error.StatusTable;
import io.nexus.server.config.InterimInterval;
import io.nexus.server.config.NetmaskMeaning;
import io.nexus.server.config.Reauthenticates;
import io.nexus.server.radius.CrossNamedPool;
import io.nexus.server.radius.LoginOptions;
import io.nexus.server.radius.LoginRefusedException;
import io.nexus.server.radius.RadiusAccess;
import io.nexus.server.radius.RadiusAccounting;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.transport.http.json.RadiusJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpStatus;
import org.jspecify.annotations.Nullable;

/**
 * Serves the routes that the FreeRADIUS module rlm_rest calls for logins and accounting. Query parameters, which the
 * FreeRADIUS configuration can expand from any attribute, may override the subscriber and the BNG and select the pools.
 */
public final class RadiusRoutes {
    /** The header that rlm_rest adds to every request. */
    public static final String SECTION_HEADER = "X-FreeRADIUS-Section";

    public static final String ACCESS_PATH = "/api/v1/radius/access";
    public static final String ACCOUNTING_PATH = "/api/v1/radius/accounting";

    private static final Pattern SERVER_NAME = Pattern.compile("[\\w.:-]{1,48}");

    private final LateCommits lateCommits = new LateCommits(Scheduler.SYSTEM);
    private final RadiusAccess access;
    private final RadiusAccounting accounting;

    public RadiusRoutes(RadiusAccess access, RadiusAccounting accounting) {
        this.access = access;
        this.accounting = accounting;
    }

    public void register(Routes baseRoutes) {
        Routes routes = baseRoutes.withFieldNames(Map.of("id", "pool_id"));
        routes.post(ACCESS_PATH, this::access);
        routes.post(ACCOUNTING_PATH, this::accounting);
    }

    /**
     * Returns the status with which to deny a request that the node has not processed. FreeRADIUS gets 503 for an
     * accounting report: a configuration that acknowledges every 4xx status would drop the report, and the lease would
     * expire under a live session.
     *
     * @param section the value of {@link #SECTION_HEADER}
     */
    public static int denialStatus(int usualStatus, String path, @Nullable String section) {
        return section != null && ACCOUNTING_PATH.equals(path) ? HttpStatus.SERVICE_UNAVAILABLE_503 : usualStatus;
    }

    private void access(Exchange exchange) {
        LoginOptions options = new LoginOptions(
                ids(exchange.queryOrEmpty("pool_id")),
                exchange.queryOrEmpty("space"),
                Boolean.TRUE.equals(choice(exchange, "unmanaged", "accept", "reject")),
                !Boolean.FALSE.equals(choice(exchange, "class", "true", "false")),
                choice(exchange, "second_line", "reject", "allow"),
                choice(exchange, "partial_login", "admit", "reject"),
                interval(exchange),
                netmask(exchange),
                Boolean.TRUE.equals(choice(exchange, "addresses", "static", "all")));
        boolean isFreeRadius = !exchange.requestHeaders(SECTION_HEADER).isEmpty();
        RadiusPacket login = packet(exchange, 0, "");
        CallContext context = exchange.context();
        Reauthenticates reauthenticates = reauthenticates(exchange);
        CompletableFuture<Map<String, List<String>>> accepted = access.accept(login, options, context);
        exchange.respond(accepted.handle((attributes, thrown) -> Optional.ofNullable(thrown)), failure -> {
            if (failure.isPresent()) {
                refuse(exchange, failure.get(), reauthenticates);
                return;
            }
            Map<String, List<String>> attributes = accepted.join();
            if (attributes.isEmpty() && options.acceptsUnmanaged()) {
                exchange.empty(204);
            } else {
                ObjectNode reply = RadiusJson.reply(attributes, isFreeRadius);
                if (isFreeRadius) {
                    CrossNamedPool.served(login, attributes, context)
                            .forEach(pool -> RadiusJson.removeName(reply, pool));
                }
                exchange.json(200, reply);
            }
        });
    }

    /** For a caller that sets {@code reauthenticates}, the status tells an Access-Reject (4xx) from silence (5xx). */
    private static void refuse(Exchange exchange, Throwable thrown, @Nullable Reauthenticates reauthenticates) {
        Problem problem = Problems.of(thrown);
        boolean isFinal = StatusTable.isFinal(problem.reason());
        if (reauthenticates == null || LoginRefusedException.isRejected(thrown, reauthenticates) == isFinal) {
            exchange.fail(problem);
        } else {
            exchange.fail(isFinal ? HttpStatus.SERVICE_UNAVAILABLE_503 : HttpStatus.CONFLICT_409, problem);
        }
    }

    private static @Nullable Reauthenticates reauthenticates(Exchange exchange) {
        String text = exchange.query("reauthenticates");
        return text == null
                ? null
                : Reauthenticates.parse(text)
                        .orElseThrow(() -> Problem.field("reauthenticates", "must be auto, true or false")
                                .exception());
    }

    private static InterimInterval interval(Exchange exchange) {
        String text = exchange.query("interim_interval");
        return text == null
                ? InterimInterval.AUTO
                : InterimInterval.parse(text)
                        .orElseThrow(() -> Problem.field(
                                        "interim_interval", "must be auto, none, or seconds from 1 to 86400")
                                .exception());
    }

    private static NetmaskMeaning netmask(Exchange exchange) {
        String text = exchange.query("netmask");
        return text == null
                ? NetmaskMeaning.AUTO
                : NetmaskMeaning.parse(text)
                        .orElseThrow(() -> Problem.field("netmask", "must be auto, subnet or route")
                                .exception());
    }

    /** True for the first value, false for the second, null if the parameter is absent or empty. */
    private static @Nullable Boolean choice(Exchange exchange, String name, String yes, String no) {
        String value = exchange.queryOrEmpty(name);
        if (value.isEmpty()) {
            return null;
        }
        if (!value.equals(yes) && !value.equals(no)) {
            throw Problem.field(name, "must be %s or %s", yes, no).exception();
        }
        return value.equals(yes);
    }

    private void accounting(Exchange exchange) {
        RadiusPacket packet = packet(exchange, exchange.integer("received_at"), "server " + serverName(exchange));
        String space = exchange.queryOrEmpty("space");
        boolean failsIfLate = Boolean.TRUE.equals(choice(exchange, "late", "fail", "wait"));
        boolean ignoresRestarts = Boolean.TRUE.equals(choice(exchange, "accounting_on", "ignore", "apply"));
        CallContext context = exchange.context();
        exchange.respond(
                lateCommits.await(
                        accounting.report(packet, space, ignoresRestarts, context),
                        () -> accounting.uncommitted().mayAcknowledge(packet, space, context),
                        failsIfLate),
                done -> exchange.empty(204));
    }

    private static String serverName(Exchange exchange) {
        String name = exchange.query("server");
        if (name != null && !SERVER_NAME.matcher(name).matches()) {
            throw Problem.field("server", "must be at most 48 letters, digits or characters of _.:-")
                    .exception();
        }
        return name == null ? InetAddresses.toAddrString(exchange.source()) : name;
    }

    private static RadiusPacket packet(Exchange exchange, long receivedSeconds, String path) {
        Map<String, List<String>> attributes = RadiusJson.parseAttributes(exchange.bodyBytes());
        attributes.put(RadiusPacket.PATH, List.of(path));
        attributes.remove(RadiusPacket.MODE);
        String source = exchange.queryOrEmpty("source");
        if (!source.isEmpty()) {
            attributes.put("Packet-Src-IP-Address", List.of(source));
        }
        long eventSeconds = exchange.integer("event_at");
        if (eventSeconds != 0) {
            attributes.put("Event-Timestamp", List.of(Long.toString(eventSeconds)));
        }
        return new RadiusPacket(
                attributes,
                exchange.queryOrEmpty("subscriber_id"),
                exchange.queryOrEmpty("gateway_id"),
                receivedSeconds);
    }

    private static List<String> ids(String list) {
        return Stream.of(list.split(",", -1)).filter(id -> !id.isEmpty()).toList();
    }
}
