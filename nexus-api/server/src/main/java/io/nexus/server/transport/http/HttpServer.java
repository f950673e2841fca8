package io.nexus.server.transport.http;

import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.MethodNotAllowedResponse;
import io.javalin.router.Endpoint;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.metrics.RadiusMeters;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.server.access.AccessControl;
import io.nexus.server.admin.verify.Verifications;
import io.nexus.server.alert.AlertService;
import io.nexus.server.radius.RadiusServices;
import io.nexus.server.radius.report.RadiusReportService;
import io.nexus.server.service.allocation.AllocationService;
import io.nexus.server.service.allocation.BngReleaseService;
import io.nexus.server.service.bng.BngQueryService;
import io.nexus.server.service.cluster.ClusterService;
import io.nexus.server.service.events.EventQueryService;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.pool.CatalogueServices;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.query.AllocationQueryService;
import io.nexus.server.service.record.RecordService;
import io.nexus.server.service.search.SearchService;
import io.nexus.server.service.sync.SyncService;
import io.nexus.server.service.usage.UsageQueryService;
import io.nexus.server.transport.ResponseMemory;
import io.nexus.server.transport.http.route.ActivityRoutes;
import io.nexus.server.transport.http.route.AlertRoutes;
import io.nexus.server.transport.http.route.ApiV1Routes;
import io.nexus.server.transport.http.route.BlockRoutes;
import io.nexus.server.transport.http.route.BngRoutes;
import io.nexus.server.transport.http.route.BodyReader;
import io.nexus.server.transport.http.route.CatalogueRoutes;
import io.nexus.server.transport.http.route.EventRoutes;
import io.nexus.server.transport.http.route.Exchange;
import io.nexus.server.transport.http.route.HistoryRoutes;
import io.nexus.server.transport.http.route.HttpAccess;
import io.nexus.server.transport.http.route.IdentityRoutes;
import io.nexus.server.transport.http.route.KeyRoutes;
import io.nexus.server.transport.http.route.LookupShortcut;
import io.nexus.server.transport.http.route.OpenApiRoutes;
import io.nexus.server.transport.http.route.OperationsRoutes;
import io.nexus.server.transport.http.route.PageRoutes;
import io.nexus.server.transport.http.route.PoolRepairRoutes;
import io.nexus.server.transport.http.route.QueryRoutes;
import io.nexus.server.transport.http.route.RadiusRoutes;
import io.nexus.server.transport.http.route.RecordRoutes;
import io.nexus.server.transport.http.route.Routes;
import io.nexus.server.transport.http.route.SearchRoutes;
import io.nexus.server.transport.http.route.ShortRoutes;
import io.nexus.server.transport.http.route.UsageRoutes;
import io.nexus.server.transport.http.route.VerifyRoutes;
import io.nexus.server.watch.Watches;
import io.nexus.server.watch.keyspace.Keyspace;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.handler.EagerContentHandler;
import org.eclipse.jetty.server.handler.EagerContentHandler.RetainedContentLoaderFactory;
import org.eclipse.jetty.server.handler.GracefulHandler;
import org.eclipse.jetty.server.handler.MinimumDataRateHandler;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Javalin and Jetty server behind the HTTP port. It serves the {@code /api/v1} routes, the short routes and the
 * operations routes on a bounded thread pool.
 */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final int THREADS_MIN = 8;
    /** Selector threads read the connections, and {@link LookupShortcut} answers cached lookups on them. */
    private static final int SELECTORS_MAX = 4;

    /** A request whose body arrives more slowly is aborted, so that slow clients cannot tie up threads. */
    private static final long BODY_BYTES_PER_SECOND_MIN = 512;

    private static final long SHUTDOWN_TIMEOUT_MILLIS = 5_000;
    private static final String START_NANOS_ATTRIBUTE = "nexus.start";
    private static final String UNMATCHED_ROUTE = "_unmatched";

    private final int selectors = Math.min(SELECTORS_MAX, Runtime.getRuntime().availableProcessors());
    private final Settings settings;
    private final Services services;
    private final AccessControl access;
    private final Meters meters;
    private final Map<String, RadiusMeters> radiusMetersByRoute;
    private final GracefulHandler graceful = new GracefulHandler();
    private @Nullable Javalin javalin;

    /**
     * The server's configuration.
     *
     * @param address the listen address; port 0 selects a free port
     * @param timeout the timeout of each request
     * @param tls null for plaintext only
     */
    public record Settings(
            InetSocketAddress address,
            int threadsMax,
            int connectionsMax,
            Duration timeout,
            @Nullable NodeTls tls) {}

    /** The services that the routes call. */
    public record Services(
            AllocationService allocations,
            LookupService lookups,
            PoolService pools,
            UsageQueryService usage,
            ClusterService cluster,
            AlertService alerts,
            RecordService records,
            Keyspace keyspace,
            SearchService search,
            AllocationQueryService queries,
            BngReleaseService bngReleases,
            SyncService sync,
            BngQueryService bngs,
            RadiusReportService radiusReports,
            Watches watches,
            EventQueryService events,
            CatalogueServices catalogue,
            Verifications verifications,
            RadiusServices radius) {}

    public HttpServer(Settings settings, Services services, AccessControl access, Meters meters) {
        this.access = access;
        this.settings = settings;
        this.services = services;
        this.meters = meters;
        this.radiusMetersByRoute = Map.of(
                RadiusRoutes.ACCESS_PATH, new RadiusMeters(meters, "access"),
                RadiusRoutes.ACCOUNTING_PATH, new RadiusMeters(meters, "accounting"));
    }

    /** Returns once the server is listening. Throws an unchecked exception if the address cannot be bound. */
    public void start() {
        // Acceptors and selectors occupy their threads permanently, so they come on top of the request threads.
        int connectorThreads = HttpConnector.ACCEPTORS + selectors;
        QueuedThreadPool threads =
                new QueuedThreadPool(settings.threadsMax() + connectorThreads, THREADS_MIN + connectorThreads);
        threads.setReservedThreads(0);
        threads.setName("nexus-http");
        threads.setDaemon(true);
        javalin = Javalin.create(config -> configure(config, threads)).start();
    }

    /** Returns the listening port. The server must be running. */
    public int port() {
        return running().port();
    }

    /** Returns the handlers registered with Javalin. The server must be running. */
    List<Endpoint> endpoints() {
        return running().unsafe.internalRouter.allHttpHandlers().stream()
                .map(parsed -> parsed.endpoint)
                .toList();
    }

    private Javalin running() {
        Javalin running = javalin;
        if (running == null) {
            throw new IllegalStateException("The HTTP server is not running.");
        }
        return running;
    }

    /** Rejects new requests, waits a few seconds for those in flight, then closes all connections. Idempotent. */
    @Override
    public void close() {
        Javalin running = javalin;
        if (running != null) {
            javalin = null;
            awaitRequestsInFlight();
            running.stop();
        }
    }

    /** Waits only for requests. Jetty's graceful stop would also wait for the idle connections that BNGs keep open. */
    private void awaitRequestsInFlight() {
        try {
            graceful.shutdown().get(SHUTDOWN_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.atInfo().log("Aborting HTTP requests that did not finish before the shutdown timeout");
        }
    }

    private void configure(JavalinConfig config, QueuedThreadPool threads) {
        HttpAccess httpAccess = new HttpAccess(access);
        config.startup.showJavalinBanner = false;
        config.startup.showOldJavalinVersionWarning = false;
        config.startup.startupWatcherEnabled = false;
        config.concurrency.useVirtualThreads = false;
        config.http.prefer405over404 = true;
        config.jetty.threadPool = threads;
        config.jetty.addConnector((server, http) -> new HttpConnector(server, http, settings, selectors, meters));
        config.jetty.modifyServer(server -> {
            server.setErrorHandler(new PlainErrorHandler());
            server.addBean(new NetworkConnectionLimit(settings.connectionsMax(), server));
            Handler.Wrapper first =
                    new LookupShortcut(services.lookups(), services.pools(), httpAccess, settings.timeout(), meters);
            first.setHandler(new BlockingHandoff()); // Javalin attaches its handler below the last one
            server.setHandler(new HttpConnector.EntryHandler(first));
        });
        config.jetty.modifyServletContextHandler(handler -> {
            handler.setErrorHandler(new PlainErrorHandler());
            handler.insertHandler(graceful);
            handler.insertHandler(
                    new EagerContentHandler(new RetainedContentLoaderFactory(BodyReader.SMALL_BYTES_MAX, -1, false)));
            handler.insertHandler(new MinimumDataRateHandler(BODY_BYTES_PER_SECOND_MIN, 0));
            handler.insertHandler(new WatchStream(services.watches(), httpAccess, meters));
        });
        BodyReader bodies = new BodyReader(settings.threadsMax() / 2);
        Routes routes = new Routes(
                config.routes,
                new Routes.Settings(settings.timeout(), threads, bodies, httpAccess, new ResponseMemory()));
        new ShortRoutes(services.allocations(), services.lookups(), services.sync()).register(routes);
        QueryRoutes queries = new QueryRoutes(services.queries(), services.bngReleases(), services.pools());
        queries.register(routes);
        new AlertRoutes(services.alerts()).register(routes);
        new BngRoutes(services.bngs(), services.radiusReports()).register(routes);
        new ApiV1Routes(services.allocations(), services.lookups(), services.pools(), services.cluster(), queries)
                .register(routes);
        new HistoryRoutes(services.lookups(), services.allocations().dryRuns(), InstantSource.system())
                .register(routes);
        new EventRoutes(services.events()).register(routes);
        new RecordRoutes(services.records()).register(routes);
        new CatalogueRoutes(services.catalogue()).register(routes);
        new UsageRoutes(services.usage()).register(routes);
        new PoolRepairRoutes(services.pools().repairs()).register(routes);
        new BlockRoutes(services.pools().blocks()).register(routes);
        new RadiusRoutes(services.radius().access(), services.radius().accounting()).register(routes);
        new VerifyRoutes(services.verifications()).register(routes);
        new KeyRoutes(services.keyspace()).register(routes);
        new SearchRoutes(services.search()).register(routes);
        new OperationsRoutes(services.cluster(), meters).register(routes);
        new ActivityRoutes(services.pools(), meters).register(routes);
        new IdentityRoutes().register(routes);
        new PageRoutes().register(routes);
        new OpenApiRoutes(services.cluster().version()).register(routes);
        config.routes.before(context -> context.attribute(START_NANOS_ATTRIBUTE, System.nanoTime()));
        config.routes.after(this::recordMetrics);
        config.routes.after(HttpAccess::finish);
        config.routes.exception(HttpResponseException.class, HttpServer::routingError);
        config.routes.exception(Exception.class, HttpServer::internalError);
    }

    private void recordMetrics(Context context) {
        String matched = context.attribute(Routes.ROUTE_ATTRIBUTE);
        String route = matched == null ? UNMATCHED_ROUTE : matched;
        Long start = context.attribute(START_NANOS_ATTRIBUTE);
        meters.counter(MetricNames.HTTP_REQUESTS, "route", route, "status", Integer.toString(context.statusCode()))
                .inc();
        String reason = context.attribute(Exchange.REASON_ATTRIBUTE);
        meters.countRejection(reason);
        if (start != null) {
            long nanos = System.nanoTime() - start;
            meters.timer(MetricNames.HTTP_LATENCY, "route", route).update(nanos, TimeUnit.NANOSECONDS);
            RadiusMeters radius = radiusMetersByRoute.get(route);
            if (radius != null) {
                radius.record(nanos, reason);
            }
        }
    }

    /** Reports an error that Javalin raised: an unknown route, a wrong method or an unreadable request. */
    private static void routingError(HttpResponseException error, Context context) {
        int status = error.getStatus();
        if (error instanceof MethodNotAllowedResponse) {
            // The exception's only detail is the list of allowed methods. Its key depends on the request.
            context.header("Allow", String.join(", ", error.getDetails().values()));
        }
        String reason = status == 404 ? "NO_SUCH_ROUTE" : status == 405 ? "METHOD_NOT_ALLOWED" : "BAD_REQUEST";
        String message = switch (status) {
            case 404 -> "There is no route " + context.path() + ". See /openapi.json for the routes.";
            case 405 -> "This route does not support " + context.method() + ". The Allow header lists its methods.";
            default -> "The request is malformed.";
        };
        Exchange.error(context, status, reason, message, null);
    }

    private static void internalError(Exception error, Context context) {
        Problem problem = Problems.of(error);
        Exchange.error(context, 500, problem.reason().name(), problem.message(), null);
    }
}
