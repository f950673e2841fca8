package io.nexus.server.radius.session;

import io.nexus.cluster.error.Problems;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.session.StoppedSessions.Stopped;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TrafficCounters;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the session record of each user name, which shows who is online. The Raft log tells a late Stop or report
 * from a current one, and the record can only make Nexus keep a lease longer. Logins and reports therefore do not wait for the
 * disk; only a Stop does, because no later packet would correct its record. A record that cannot be written is skipped. Thread-safe, never blocks.
 */
public final class RadiusSessions {
    public static final String STOPPED = "stopped";

    private static final Logger LOG = LoggerFactory.getLogger(RadiusSessions.class);
    /** Covers the clock skew between nodes and the delay between the Access-Accept and the start of the session. */
    private static final long SLACK_SECONDS = 5;

    /** The longest value of a RADIUS attribute (RFC 2865, section 5). */
    private static final int SPELLING_LENGTH_MAX = 253;

    private static final long MILLIS_PER_SECOND = 1_000;
    static final String ACTIVE = "active";
    private static final String ACCEPTED = "accepted";
    private static final List<Object> STAGES = List.of(ACCEPTED, ACTIVE, STOPPED);
    private static final List<String> TEXT_FIELDS =
            List.of("session_id", "bng_id", "nas_port", "circuit_id", "mac", "ip", "state");

    private final RecordService records;
    private final InstantSource clock;
    private final BooleanSupplier isWatched;
    private final StoppedSessions stopped;
    private final HeartbeatRelay heartbeats;

    /** @param isWatched tells whether any node has a watcher of session records */
    public RadiusSessions(RecordService records, InstantSource clock, BooleanSupplier isWatched) {
        this.isWatched = isWatched;
        this.records = records;
        this.clock = clock;
        this.stopped = new StoppedSessions();
        this.heartbeats = new HeartbeatRelay();
    }

    public HeartbeatRelay heartbeats() {
        return heartbeats;
    }

    public long nowMillis() {
        return clock.millis();
    }

    private long nowSeconds() {
        return clock.millis() / MILLIS_PER_SECOND;
    }

    /** Returns the start time of the session that an accounting packet reports. */
    private long startSeconds(RadiusPacket packet) {
        return packet.receivedMillis(clock.millis()) / MILLIS_PER_SECOND
                - packet.integer("Acct-Delay-Time")
                - packet.integer("Acct-Session-Time");
    }

    /** Records a login whose leases the Raft log tracks. Its Start usually replaces the record before it is written. */
    public CompletableFuture<Void> loggedIn(
            RadiusPacket packet, PacketIdentity identity, List<GrantedLease> granted, CallContext context) {
        if (!usesRecords(context)) {
            return CompletableFuture.completedFuture(null);
        }
        String ip = granted.isEmpty()
                ? ""
                : granted.get(0).view().allocation().prefix().address();
        Map<String, Object> fields = fields(packet, identity, ACCEPTED, ip, nowSeconds());
        return ignoreFailure(records.putProvisional(
                RecordKind.SESSION, packet.subscriber(), fields, newer -> supersedesLogin(newer, fields), context));
    }

    /** A write that has overtaken a login's record stays, unless it shows an earlier session. */
    private static boolean supersedesLogin(Map<String, Object> stored, Map<String, Object> login) {
        long earlierBySeconds =
                (Long) login.getOrDefault("started_at", 0L) - (Long) stored.getOrDefault("started_at", 0L);
        if (earlierBySeconds < 0 || isLaterStage(stored, login)) {
            return true;
        }
        if (isStopped(stored)) {
            // A login without a session id has only the start time in common with its own Stop.
            return earlierBySeconds <= SLACK_SECONDS && "".equals(login.get("session_id"));
        }
        return !ACCEPTED.equals(stored.get("state"))
                && (earlierBySeconds <= SLACK_SECONDS || !stored.containsKey("started_at"));
    }

    /** Records the end of a line's last session. */
    public CompletableFuture<Void> loggedOut(RadiusPacket stop, PacketIdentity identity, CallContext context) {
        if (!usesRecords(context)) {
            return CompletableFuture.completedFuture(null);
        }
        Map<String, Object> fields = fields(stop, identity, STOPPED, ip(stop), startSeconds(stop));
        return ignoreFailure(records.putDeferred(RecordKind.SESSION, stop.subscriber(), fields, context)
                .thenAccept(version -> deleteLater(stop.subscriber(), version.text(), context)));
    }

    private CompletableFuture<Void> putBehind(RadiusPacket packet, Map<String, Object> fields, CallContext context) {
        return usesRecords(context)
                ? ignoreFailure(records.putBehind(
                        RecordKind.SESSION, packet.subscriber(), fields, newer -> isLaterStage(newer, fields), context))
                : CompletableFuture.completedFuture(null);
    }

    /** True if the subscriber's record shows a live session with another id. Also true if the caller cannot use records, which is the result that never ends a lease early. */
    public CompletableFuture<Boolean> showsOtherSession(RadiusPacket report, CallContext context) {
        if (!usesRecords(context)) {
            return CompletableFuture.completedFuture(true);
        }
        return readRecord(report, context)
                .thenApply(found -> found.map(RecordService.Stored::fields)
                        .filter(stored -> !isStopped(stored))
                        .filter(stored -> bothHaveSessionIds(stored, report)
                                ? !report.text("Acct-Session-Id").equals(stored.get("session_id"))
                                : startedBeforeRecord(stored, report))
                        .isPresent());
    }

    /** Returns the counters of an Interim-Update, or none if they do not fit their 63 bits. */
    public TrafficCounters counters(RadiusPacket packet) {
        long input = packet.octets("Input");
        long output = packet.octets("Output");
        return input < 0 || output < 0 || nowSeconds() <= 0
                ? TrafficCounters.NONE
                : new TrafficCounters(nowSeconds(), input, output);
    }

    /**
     * Records an active session whose leases the Raft log tracks. A record that shows the session's live parent stays as it is.
     *
     * @param areCountersInLeases the session's leases have the packet's counters, so a record that differs only in those stays too
     */
    public CompletableFuture<Void> reported(
            RadiusPacket packet, PacketIdentity identity, boolean areCountersInLeases, CallContext context) {
        Map<String, Object> fields = fields(packet, identity, ACTIVE, ip(packet), startSeconds(packet));
        String parent = packet.parentSessionId();
        boolean mayStay = areCountersInLeases && !isWatched.getAsBoolean();
        if (parent.isEmpty() && !mayStay) {
            return putBehind(packet, fields, context);
        }
        return readRecord(packet, context)
                .thenCompose(found -> found.filter(stored -> !isStopped(stored.fields()))
                                .filter(stored -> (!parent.isEmpty()
                                                && parent.equals(stored.fields().get("session_id")))
                                        || (mayStay && lacksOnlyCounters(stored, fields)))
                                .isPresent()
                        ? CompletableFuture.completedFuture(null)
                        : putBehind(packet, fields, context));
    }

    /** {@link SessionCounters} takes only counters that are newer than the record's version, so that version must be clearly older. */
    private static boolean lacksOnlyCounters(RecordService.Stored record, Map<String, Object> reported) {
        Map<String, Object> stored = record.fields();
        return TEXT_FIELDS.stream()
                        .allMatch(field -> stored.getOrDefault(field, "").equals(reported.get(field)))
                && Objects.equals(stored.get("metadata"), reported.get("metadata"))
                && Math.abs(number(stored, "started_at") - number(reported, "started_at")) <= SLACK_SECONDS
                && record.updatedMillis() / MILLIS_PER_SECOND + SLACK_SECONDS < number(reported, "last_seen_at");
    }

    private static long number(Map<String, Object> fields, String name) {
        return (Long) fields.getOrDefault(name, 0L);
    }

    /** Returns whether the stored record shows the same session as the written one, but started or stopped since. */
    private static boolean isLaterStage(Map<String, Object> stored, Map<String, Object> written) {
        return Stream.of("session_id", "bng_id")
                        .allMatch(field -> stored.getOrDefault(field, "").equals(written.getOrDefault(field, "")))
                && STAGES.indexOf(stored.getOrDefault("state", "")) > STAGES.indexOf(written.getOrDefault("state", ""));
    }

    private static String ip(RadiusPacket packet) {
        List<Prefix> addresses = packet.addresses();
        return addresses.isEmpty() ? "" : addresses.get(0).address();
    }

    /** Returns the session record, or nothing if it is missing or cannot be read. */
    private CompletableFuture<Optional<RecordService.Stored>> readRecord(RadiusPacket packet, CallContext context) {
        if (!usesRecords(context)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return records.stored(RecordKind.SESSION, packet.subscriber(), context)
                .exceptionally(thrown -> Optional.empty());
    }

    private Map<String, Object> fields(
            RadiusPacket packet, PacketIdentity identity, String state, String ip, long startedSeconds) {
        Map<String, Object> fields = new HashMap<>();
        fields.put("session_id", packet.text("Acct-Session-Id"));
        fields.put("bng_id", packet.bngId());
        fields.put("nas_port", packet.text("NAS-Port"));
        fields.put("circuit_id", identity.attachment().circuit());
        fields.put("mac", identity.mac());
        fields.put("ip", ip);
        fields.put("state", state);
        fields.put("started_at", startedSeconds);
        fields.put("last_seen_at", nowSeconds());
        fields.put("input_octets", packet.octets("Input"));
        fields.put("output_octets", packet.octets("Output"));
        Map<String, String> spellings = new HashMap<>();
        addSpelling(spellings, packet, "Calling-Station-Id", identity.mac());
        addSpelling(spellings, packet, "User-Name", Ids.subscriber(packet.subscriber()));
        if (!spellings.isEmpty()) {
            fields.put("metadata", spellings);
        }
        return fields;
    }

    /** Keeps an attribute that differs from its normal form, because an export for sqlippool needs the exact text. */
    private static void addSpelling(
            Map<String, String> spellings, RadiusPacket packet, String attribute, String normal) {
        String sent = packet.text(attribute);
        if (!sent.equals(normal)
                && sent.length() <= SPELLING_LENGTH_MAX
                && sent.chars().noneMatch(Character::isISOControl)) {
            spellings.put(attribute, sent);
        }
    }

    /** Notes that the record of this version shows a Stop, and deletes such records that are no longer needed. */
    private void deleteLater(String subscriber, String version, CallContext context) {
        for (Stopped old : stopped.add(new Stopped(subscriber, version, clock.millis()))) {
            var unused =
                    ignoreFailure(records.deleteDeferred(RecordKind.SESSION, old.subscriber(), old.version(), context));
        }
    }

    public static boolean isStopped(Map<String, Object> stored) {
        return STOPPED.equals(stored.get("state"));
    }

    private static boolean bothHaveSessionIds(Map<String, Object> stored, RadiusPacket packet) {
        return !packet.text("Acct-Session-Id").isEmpty()
                && !stored.getOrDefault("session_id", "").equals("");
    }

    private boolean startedBeforeRecord(Map<String, Object> stored, RadiusPacket packet) {
        long started = (Long) stored.getOrDefault("started_at", 0L);
        return startSeconds(packet) + SLACK_SECONDS < started;
    }

    public static CompletableFuture<Void> ignoreFailure(CompletableFuture<?> write) {
        return write.handle((done, thrown) -> {
            if (thrown != null) {
                LOG.atDebug()
                        .addKeyValue("reason", Problems.of(thrown).reason())
                        .log("Could not update a session record");
            }
            return null;
        });
    }

    /** False for a limited caller. All tenants share the record of a user name, so it neither reads nor writes any. */
    private static boolean usesRecords(CallContext context) {
        return context.scope().isUnlimited();
    }
}
