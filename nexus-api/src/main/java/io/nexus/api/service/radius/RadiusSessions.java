package io.nexus.api.service.radius;

import io.nexus.api.error.Problems;
import io.nexus.api.service.access.Scope;
import io.nexus.api.service.access.Scoped;
import io.nexus.api.service.radius.RadiusReply.GrantedLease;
import io.nexus.api.service.radius.StoppedSessions.Stopped;
import io.nexus.api.service.radius.packet.PacketIdentity;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.record.RecordKind;
import io.nexus.api.service.record.RecordService;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the session record of each user name, which shows who is online. At feature level 0 the record also tells a late
 * Stop or report from a current one. From level 1 on the Raft log decides that, and the record can only make Nexus keep a
 * lease longer. Logins and reports therefore do not wait for the disk at that level; only a Stop does, because no later packet
 * would correct its record. A record that cannot be written is skipped. Thread-safe, never blocks.
 */
public final class RadiusSessions implements Scoped<RadiusSessions> {
    private static final Logger LOG = LoggerFactory.getLogger(RadiusSessions.class);
    /** Covers the clock skew between nodes and the delay between the Access-Accept and the start of the session. */
    private static final long SLACK_SECONDS = 5;

    private static final long MILLIS_PER_SECOND = 1_000;
    private static final String STOPPED = "stopped";
    private static final List<Object> STAGES = List.of("accepted", "active", STOPPED);
    private static final int STOP_ATTEMPTS = 3;

    private final RecordService records;
    private final InstantSource clock;
    private final StoppedSessions stopped;
    private final HeartbeatRelay heartbeats;

    /** False for a limited caller. All tenants share the record of a user name, so it neither reads nor writes any. */
    private final boolean usesRecords;

    /** The state of a reported session, compared with the subscriber's session record. */
    enum SessionStatus {
        LATEST,
        /** A newer session has started. */
        SUPERSEDED,
        /** The session has ended, and no newer one has started. */
        STOPPED
    }

    public RadiusSessions(RecordService records, InstantSource clock) {
        this.records = records;
        this.clock = clock;
        this.stopped = new StoppedSessions();
        this.heartbeats = new HeartbeatRelay();
        this.usesRecords = true;
    }

    private RadiusSessions(RadiusSessions base, Scope scope) {
        this.records = base.records;
        this.clock = base.clock;
        this.stopped = base.stopped;
        this.heartbeats = base.heartbeats;
        this.usesRecords = scope.isUnlimited();
    }

    @Override
    public RadiusSessions within(Scope scope) {
        return scope.isUnlimited() ? this : new RadiusSessions(this, scope);
    }

    HeartbeatRelay heartbeats() {
        return heartbeats;
    }

    long nowMillis() {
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

    /**
     * A login in flight at feature level 0.
     *
     * @param previous the fields of the previous session record; empty if there was none
     * @param version the version of this login's record; empty if it could not be written
     */
    record Login(RadiusPacket packet, Map<String, Object> previous, String version) {}

    /**
     * Records a login before anything is allocated. From then on the previous session is superseded, and its Stop
     * releases nothing.
     */
    CompletableFuture<Login> begin(RadiusPacket packet, long deadlineNanos) {
        return records.get(RecordKind.SESSION, packet.subscriber())
                .handle((found, thrown) -> found == null ? Map.<String, Object>of() : found.fields())
                .thenCompose(previous -> put(packet, "accepted", "", nowSeconds(), "", deadlineNanos)
                        .thenApply(version -> new Login(packet, previous, version)));
    }

    /** Adds the allocated address to the record of an accepted login. */
    CompletableFuture<Void> accepted(Login login, List<GrantedLease> granted, long deadlineNanos) {
        if (login.version.isEmpty() || granted.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        String ip = granted.get(0).view().allocation().prefix().address();
        return put(login.packet, "accepted", ip, nowSeconds(), login.version, deadlineNanos)
                .thenAccept(version -> {});
    }

    /** Restores the previous session record after a rejected login, unless a newer login has replaced the record. */
    CompletableFuture<Void> rejected(Login login, long deadlineNanos) {
        String subscriber = login.packet.subscriber();
        if (login.version.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return ignoreFailure(
                login.previous.isEmpty()
                        ? records.delete(RecordKind.SESSION, subscriber, login.version, deadlineNanos)
                        : records.put(RecordKind.SESSION, subscriber, login.previous, login.version, deadlineNanos));
    }

    /** Records a login whose leases the Raft log tracks. */
    CompletableFuture<Void> loggedIn(
            RadiusPacket packet, PacketIdentity identity, List<GrantedLease> granted, long deadlineNanos) {
        String ip = granted.isEmpty()
                ? ""
                : granted.get(0).view().allocation().prefix().address();
        return putBehind(packet, fields(packet, identity, "accepted", ip, nowSeconds()), deadlineNanos);
    }

    /** Records the end of a line's last session. */
    CompletableFuture<Void> loggedOut(RadiusPacket stop, PacketIdentity identity, long deadlineNanos) {
        if (!usesRecords) {
            return CompletableFuture.completedFuture(null);
        }
        Map<String, Object> fields = fields(stop, identity, STOPPED, ip(stop), startSeconds(stop));
        return ignoreFailure(records.putDeferred(RecordKind.SESSION, stop.subscriber(), fields, deadlineNanos)
                .thenAccept(version -> deleteExpiredRecords(
                        new Stopped(stop.subscriber(), version.text(), clock.millis()), deadlineNanos)));
    }

    private CompletableFuture<Void> putBehind(RadiusPacket packet, Map<String, Object> fields, long deadlineNanos) {
        return usesRecords
                ? ignoreFailure(records.putBehind(
                        RecordKind.SESSION,
                        packet.subscriber(),
                        fields,
                        newer -> isLaterStage(newer, fields),
                        deadlineNanos))
                : CompletableFuture.completedFuture(null);
    }

    /** True if the subscriber's record shows a live session with another id. Also true if the caller cannot use records, which is the result that never ends a lease early. */
    CompletableFuture<Boolean> showsOtherSession(RadiusPacket report) {
        if (!usesRecords) {
            return CompletableFuture.completedFuture(true);
        }
        return readRecord(report)
                .thenApply(found -> found.filter(stored -> !isStopped(stored))
                        .filter(stored -> bothHaveSessionIds(stored, report)
                                ? !report.text("Acct-Session-Id").equals(stored.get("session_id"))
                                : startedBeforeRecord(stored, report))
                        .isPresent());
    }

    /** Records an active session whose leases the Raft log tracks. A record that shows the session's live parent stays as it is. */
    CompletableFuture<Void> reportedUnlessParentIsShown(
            RadiusPacket packet, PacketIdentity identity, long deadlineNanos) {
        Map<String, Object> fields = fields(packet, identity, "active", ip(packet), startSeconds(packet));
        String parent = packet.parentSessionId();
        if (parent.isEmpty()) {
            return putBehind(packet, fields, deadlineNanos);
        }
        return readRecord(packet)
                .thenCompose(found ->
                        found.filter(stored -> !isStopped(stored) && parent.equals(stored.get("session_id")))
                                        .isPresent()
                                ? CompletableFuture.completedFuture(null)
                                : putBehind(packet, fields, deadlineNanos));
    }

    /** Records that the BNG has reported the session as active, at feature level 0. */
    CompletableFuture<Void> reported(RadiusPacket packet, long deadlineNanos) {
        return put(packet, "active", ip(packet), startSeconds(packet), "", deadlineNanos)
                .thenAccept(version -> {});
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

    /** Returns the subscriber's addresses from the packet or, if it has none, from the session record. */
    CompletableFuture<List<Prefix>> addresses(RadiusPacket packet) {
        List<Prefix> reported = packet.addresses();
        return reported.isEmpty()
                ? readRecord(packet)
                        .thenApply(found -> found.map(RadiusSessions::address).stream()
                                .filter(Parsed::isOk)
                                .map(Parsed::get)
                                .toList())
                : CompletableFuture.completedFuture(reported);
    }

    private static Parsed<Prefix> address(Map<String, Object> stored) {
        return AddressText.parseAddressOrPrefix(stored.getOrDefault("ip", "").toString());
    }

    /** Returns the session record, or nothing if it is missing or cannot be read. */
    private CompletableFuture<Optional<Map<String, Object>>> readRecord(RadiusPacket packet) {
        if (!usesRecords) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return records.fields(RecordKind.SESSION, packet.subscriber()).exceptionally(thrown -> Optional.empty());
    }

    /** Like {@link #write}, but returns an empty version instead of failing. */
    private CompletableFuture<String> put(
            RadiusPacket packet, String state, String ip, long startedSeconds, String ifMatch, long deadlineNanos) {
        if (!usesRecords) {
            return CompletableFuture.completedFuture("");
        }
        return write(packet, state, ip, startedSeconds, ifMatch, deadlineNanos).handle((version, thrown) -> {
            logFailure(thrown);
            return version == null ? "" : version;
        });
    }

    /** Writes the session record and returns its new version. */
    private CompletableFuture<String> write(
            RadiusPacket packet, String state, String ip, long startedSeconds, String ifMatch, long deadlineNanos) {
        Map<String, Object> fields = fields(packet, packet.circuit(), packet.mac(), state, ip, startedSeconds);
        return records.put(RecordKind.SESSION, packet.subscriber(), fields, ifMatch, deadlineNanos)
                .thenApply(written -> written.view().version().text());
    }

    private Map<String, Object> fields(
            RadiusPacket packet, PacketIdentity identity, String state, String ip, long startedSeconds) {
        return fields(packet, identity.attachment().circuit(), identity.mac(), state, ip, startedSeconds);
    }

    private Map<String, Object> fields(
            RadiusPacket packet, String circuit, String mac, String state, String ip, long startedSeconds) {
        Map<String, Object> fields = new HashMap<>();
        fields.put("session_id", packet.text("Acct-Session-Id"));
        fields.put("bng_id", packet.bngId());
        fields.put("nas_port", packet.text("NAS-Port"));
        fields.put("circuit_id", circuit);
        fields.put("mac", mac);
        fields.put("ip", ip);
        fields.put("state", state);
        fields.put("started_at", startedSeconds);
        fields.put("last_seen_at", nowSeconds());
        fields.put("input_octets", packet.octets("Input"));
        fields.put("output_octets", packet.octets("Output"));
        return fields;
    }

    /**
     * Marks the session as stopped before anything is released. The record stays for a while, so that a late report
     * does not allocate the address again.
     *
     * @return false if the subscriber has started a newer session
     */
    CompletableFuture<Boolean> stop(RadiusPacket stop, long deadlineNanos) {
        return stop(stop, STOP_ATTEMPTS, deadlineNanos);
    }

    private CompletableFuture<Boolean> stop(RadiusPacket stop, int attempts, long deadlineNanos) {
        return records.get(RecordKind.SESSION, stop.subscriber())
                .handle((found, thrown) -> {
                    if (found != null) {
                        return isSuperseded(found.fields(), stop)
                                ? CompletableFuture.completedFuture(false)
                                : writeStopped(stop, found.version().text(), attempts, deadlineNanos);
                    }
                    return switch (Problems.of(thrown).reason()) {
                        case NO_SUCH_RECORD -> writeStopped(stop, RecordService.NONE, attempts, deadlineNanos);
                        case NODE_STARTING -> writeStopped(stop, "", attempts, deadlineNanos);
                        default -> CompletableFuture.<Boolean>failedFuture(thrown); // the BNG retransmits the Stop
                    };
                })
                .thenCompose(Function.identity());
    }

    /**
     * Writes the stopped state.
     *
     * @param previous the version of the record to replace
     */
    private CompletableFuture<Boolean> writeStopped(
            RadiusPacket stop, String previous, int attempts, long deadlineNanos) {
        return write(stop, STOPPED, ip(stop), startSeconds(stop), previous, deadlineNanos)
                .thenApply(version -> {
                    deleteExpiredRecords(new Stopped(stop.subscriber(), version, clock.millis()), deadlineNanos);
                    return true;
                })
                .exceptionallyCompose(thrown -> {
                    if (Problems.of(thrown).reason() != Reason.VERSION_MISMATCH) {
                        logFailure(thrown);
                        return CompletableFuture.completedFuture(true);
                    }
                    // The subscriber may just have logged in again, and the address then belongs to the new session.
                    return attempts > 1
                            ? stop(stop, attempts - 1, deadlineNanos)
                            : CompletableFuture.failedFuture(thrown);
                });
    }

    private void deleteExpiredRecords(Stopped latest, long deadlineNanos) {
        for (Stopped old : stopped.add(latest)) {
            ignoreFailure(records.delete(RecordKind.SESSION, old.subscriber(), old.version(), deadlineNanos));
        }
    }

    private boolean isSuperseded(Map<String, Object> stored, RadiusPacket stop) {
        return !isStopped(stored)
                && (bothHaveSessionIds(stored, stop)
                        ? !isSameSession(stored, stop)
                        : startedBeforeRecord(stored, stop));
    }

    /**
     * Classifies the session of a Start or Interim-Update. A different session id alone does not make it superseded,
     * because this may be the first report of the latest session.
     */
    CompletableFuture<SessionStatus> status(RadiusPacket report) {
        return readRecord(report)
                .thenApply(found -> found.map(stored -> status(stored, report)).orElse(SessionStatus.LATEST));
    }

    private SessionStatus status(Map<String, Object> stored, RadiusPacket report) {
        if (isStopped(stored)) {
            return isSameSession(stored, report) ? SessionStatus.STOPPED : SessionStatus.LATEST;
        }
        return !isSameSession(stored, report) && startedBeforeRecord(stored, report)
                ? SessionStatus.SUPERSEDED
                : SessionStatus.LATEST;
    }

    private static boolean isStopped(Map<String, Object> stored) {
        return STOPPED.equals(stored.get("state"));
    }

    private static boolean bothHaveSessionIds(Map<String, Object> stored, RadiusPacket packet) {
        return !packet.text("Acct-Session-Id").isEmpty()
                && !stored.getOrDefault("session_id", "").equals("");
    }

    /** A session id is unique only within its BNG. */
    private static boolean isSameSession(Map<String, Object> stored, RadiusPacket packet) {
        return bothHaveSessionIds(stored, packet)
                && packet.text("Acct-Session-Id").equals(stored.get("session_id"))
                && packet.bngId().equals(stored.getOrDefault("bng_id", ""));
    }

    private boolean startedBeforeRecord(Map<String, Object> stored, RadiusPacket packet) {
        long started = (Long) stored.getOrDefault("started_at", 0L);
        return startSeconds(packet) + SLACK_SECONDS < started;
    }

    private static CompletableFuture<Void> ignoreFailure(CompletableFuture<?> write) {
        return write.handle((done, thrown) -> {
            logFailure(thrown);
            return null;
        });
    }

    private static void logFailure(@Nullable Throwable thrown) {
        if (thrown != null) {
            LOG.atDebug().addKeyValue("reason", Problems.of(thrown).reason()).log("Could not update a session record");
        }
    }
}
