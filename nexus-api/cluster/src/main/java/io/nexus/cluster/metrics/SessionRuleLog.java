package io.nexus.cluster.metrics;

import com.codahale.metrics.Counter;
import io.nexus.statemachine.allocator.session.ClaimDecision;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.RuleListener.SuspectEvent;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.Suspicion;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the decisions of the session and claim rules and the events of suspect addresses, and logs each at DEBUG. Thread-safe. */
public final class SessionRuleLog implements RuleListener {
    /** Users copy {@code conf/logback.xml}, which names this logger, so the name does not follow the package. */
    public static final String LOGGER_NAME = "io.nexus.api.metrics.SessionRuleLog";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER_NAME);

    private final Meters meters;
    private final Consumer<ClaimDecision> claimDecisions;
    private final Map<Enum<?>, Counter> counters = new ConcurrentHashMap<>();
    private final Map<SuspectEvent, Map<Suspicion.Cause, Counter>> suspectCounters = new ConcurrentHashMap<>();

    public SessionRuleLog(Meters meters) {
        this(meters, decision -> {});
    }

    /** Creates a log that also passes on the decisions about claims. */
    public SessionRuleLog(Meters meters, Consumer<ClaimDecision> claimDecisions) {
        this.meters = meters;
        this.claimDecisions = claimDecisions;
    }

    @Override
    public void onClaim(ClaimDecision decision) {
        claimDecisions.accept(decision);
    }

    @Override
    public void decided(Enum<?> rule, String subscriber, String sessionId, @Nullable Prefix address) {
        counters.computeIfAbsent(
                        rule,
                        first -> meters.counter(MetricNames.SESSION_RULES, "kind", kind(rule), "rule", rule.name()))
                .inc();
        if (LOG.isDebugEnabled()) {
            LOG.atDebug()
                    .addKeyValue("kind", kind(rule))
                    .addKeyValue("rule", rule)
                    .addKeyValue("subscriber", subscriber)
                    .addKeyValue("session", sessionId)
                    .addKeyValue("lease", address == null ? "" : address)
                    .log("A session rule decided");
        }
    }

    @Override
    public void onSuspect(SuspectEvent event, Suspicion suspicion, String poolId, Prefix address) {
        suspectCounters
                .computeIfAbsent(event, first -> new ConcurrentHashMap<>())
                .computeIfAbsent(
                        suspicion.cause(),
                        cause -> meters.counter(
                                MetricNames.SUSPECT_ADDRESSES,
                                "event",
                                event.name().toLowerCase(Locale.ROOT),
                                "cause",
                                cause.name()))
                .inc();
        if (LOG.isDebugEnabled()) {
            LOG.atDebug()
                    .addKeyValue("event", event)
                    .addKeyValue("cause", suspicion.cause())
                    .addKeyValue("subscriber", suspicion.lease().holder().subscriber())
                    .addKeyValue("pool", poolId)
                    .addKeyValue("lease", address)
                    .log("A suspect address changed");
        }
    }

    /** Returns, for example, "login" for a {@code LoginRule}. */
    public static String kind(Enum<?> rule) {
        return rule.getDeclaringClass().getSimpleName().replace("Rule", "").toLowerCase(Locale.ROOT);
    }
}
