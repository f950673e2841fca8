package io.nexus.cli.bench.workload;

import io.nexus.cli.bench.fleet.Fleet;
import io.nexus.cli.bench.fleet.FleetNode;
import io.nexus.cli.bench.fleet.HttpCalls;
import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.verify.PoolLedger;
import io.nexus.cli.bench.verify.Verification;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Measures RADIUS logins under a user name that has few lines online, and under one that has many. Each call is the login,
 * Start and Stop of a new line, so the number of lines stays the same. Every second line has a MAC address and a circuit id,
 * and the others only a session id.
 */
final class SharedNameWorkload implements Workload {
    private static final int FEW_LINES = 10;

    /** Keeps the lines in flight from crowding the name that has few. */
    private static final int IN_FLIGHT_MAX = 8;

    private static final Pattern ADDRESS = Pattern.compile("\"reply:Framed-IP-Address\"[^}]*?\"([0-9.]{7,})\"");

    @Override
    public void run(WorkloadContext context) throws InterruptedException {
        WorkloadPlan plan = context.plan();
        context.progress().step("create a pool");
        long calls = plan.count() + plan.warmupCount();
        Lines lines = new Lines(
                context.fleet(),
                context.pools()
                        .create(1, plan.subscribers() + FEW_LINES + 2 * calls, 1)
                        .get(0),
                context.report().verification());
        try {
            context.prepare(
                    "log in " + FEW_LINES + " lines",
                    FEW_LINES,
                    (line, ticket) -> lines.call("few", line, false, ticket));
            context.prepare(
                    String.format(Locale.ROOT, "log in %,d lines", plan.subscribers()),
                    plan.subscribers(),
                    (line, ticket) -> lines.call("many", FEW_LINES + line, false, ticket));
            AtomicLong next = new AtomicLong(FEW_LINES + plan.subscribers());
            LoadModel load = new LoadModel.Closed(
                    Math.min(IN_FLIGHT_MAX, plan.loadModel().inFlight()));
            Function<String, Job> sessions =
                    name -> FunctionJob.of("session", ticket -> lines.call(name, next.getAndIncrement(), true, ticket));
            context.warmUp(sessions.apply("many"));
            context.measure(FEW_LINES + " lines", sessions.apply("few"), load, plan.limits());
            context.measure(
                    String.format(Locale.ROOT, "%,d lines", plan.subscribers()),
                    sessions.apply("many"),
                    load,
                    plan.limits());
        } finally {
            lines.releaseAll();
        }
    }

    /** The lines of one BNG, which is named like the pool. */
    private static final class Lines {
        private final List<FleetNode> nodes;
        private final HttpCalls http;
        private final PoolLedger ledger;
        private final Verification verification;
        private final Map<String, Long> lineByAddress = new ConcurrentHashMap<>();

        Lines(Fleet fleet, PoolLedger ledger, Verification verification) {
            this.verification = verification;
            this.nodes = fleet.nodes();
            this.http = new HttpCalls(fleet.security(), Duration.ofSeconds(30));
            this.ledger = ledger;
        }

        void call(String name, long line, boolean stops, Job.Ticket ticket) {
            String device = line % 2 == 0
                    ? String.format(
                            Locale.ROOT,
                            ",\"Calling-Station-Id\":\"02%010x\",\"ADSL-Agent-Circuit-Id\":\"olt/%d\"",
                            line,
                            line)
                    : "";
            String attributes = String.format(
                    Locale.ROOT,
                    "\"User-Name\":\"%s-%s\",\"NAS-Identifier\":\"%1$s\",\"Acct-Session-Id\":\"%d\"%s",
                    ledger.pool(),
                    name,
                    line,
                    device);
            var unused = post(line, "/api/v1/radius/access?pool_id=" + ledger.pool(), attributes)
                    .thenCompose(reply -> {
                        String address = recordAddress(reply, line);
                        String report = attributes + ",\"Framed-IP-Address\":\"" + address + "\",\"Acct-Status-Type\":";
                        CompletableFuture<String> started =
                                post(line, "/api/v1/radius/accounting", report + "\"Start\"");
                        return !stops
                                ? started
                                : started.thenCompose(done -> {
                                    lineByAddress.remove(address);
                                    return post(line, "/api/v1/radius/accounting", report + "\"Stop\"");
                                });
                    })
                    .whenComplete((done, thrown) -> {
                        if (thrown == null) {
                            ticket.succeeded(0);
                        } else {
                            ticket.failed(0, "RADIUS_FAILED");
                        }
                    });
        }

        private String recordAddress(String reply, long line) {
            Matcher address = ADDRESS.matcher(reply);
            if (!address.find()) {
                throw new IllegalStateException("The Access-Accept has no address");
            }
            verification.countResponse();
            Long other = lineByAddress.put(address.group(1), line);
            if (other != null && other != line) {
                verification.violation("Lines " + other + " and " + line + " both got " + address.group(1));
            }
            return address.group(1);
        }

        private CompletableFuture<String> post(long line, String path, String attributes) {
            return http.post(nodes.get((int) (line % nodes.size())), path, "{" + attributes + "}")
                    .thenApply(Lines::body);
        }

        private static String body(HttpResponse<String> response) {
            if (response.statusCode() >= 300) {
                throw new IllegalStateException("HTTP status " + response.statusCode());
            }
            return response.body();
        }

        /** A failure shows as a pool that cannot be deleted. */
        void releaseAll() {
            post(0, "/api/v1/gateways/" + ledger.pool() + "/release", "")
                    .exceptionally(thrown -> "")
                    .join();
        }
    }
}
