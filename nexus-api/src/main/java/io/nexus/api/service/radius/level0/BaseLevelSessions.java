package io.nexus.api.service.radius.level0;

import static io.nexus.api.service.radius.session.RadiusSessions.bothHaveSessionIds;
import static io.nexus.api.service.radius.session.RadiusSessions.ignoreFailure;
import static io.nexus.api.service.radius.session.RadiusSessions.ip;
import static io.nexus.api.service.radius.session.RadiusSessions.isStopped;
import static io.nexus.api.service.radius.session.RadiusSessions.logFailure;

import io.nexus.api.error.Problems;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.radius.session.GrantedLease;
import io.nexus.api.service.radius.session.RadiusSessions;
import io.nexus.api.service.record.RecordKind;
import io.nexus.api.service.record.RecordService;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Uses the session record of a user name to tell a late Stop or report from a current one, because the Raft log of feature
 * level 0 knows no sessions. Logins and reports therefore wait for their records. Thread-safe, never blocks.
 */
public final class BaseLevelSessions {
    private static final int STOP_ATTEMPTS = 3;

    private final RadiusSessions shared;
    private final RecordService records;

    public BaseLevelSessions(RadiusSessions shared) {
        this.shared = shared;
        this.records = shared.records();
    }

    /** The state of a reported session, compared with the subscriber's session record. */
    enum SessionStatus {
        LATEST,
        /** A newer session has started. */
        SUPERSEDED,
        /** The session has ended, and no newer one has started. */
        STOPPED
    }

    /**
     * A login in flight.
     *
     * @param previous the fields of the previous session record; empty if there was none
     * @param version the version of this login's record; empty if it could not be written
     */
    record Login(RadiusPacket packet, Map<String, Object> previous, String version) {}

    /**
     * Records a login before anything is allocated. From then on the previous session is superseded, and its Stop
     * releases nothing.
     */
    CompletableFuture<Login> begin(RadiusPacket packet, CallContext context) {
        return records.get(RecordKind.SESSION, packet.subscriber(), context)
                .handle((found, thrown) -> found == null ? Map.<String, Object>of() : found.fields())
                .thenCompose(previous -> put(packet, "accepted", "", shared.nowSeconds(), "", context)
                        .thenApply(version -> new Login(packet, previous, version)));
    }

    /** Adds the allocated address to the record of an accepted login. */
    CompletableFuture<Void> accepted(Login login, List<GrantedLease> granted, CallContext context) {
        if (login.version.isEmpty() || granted.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        String ip = granted.get(0).view().allocation().prefix().address();
        return put(login.packet, "accepted", ip, shared.nowSeconds(), login.version, context)
                .thenAccept(version -> {});
    }

    /** Restores the previous session record after a rejected login, unless a newer login has replaced the record. */
    CompletableFuture<Void> rejected(Login login, CallContext context) {
        String subscriber = login.packet.subscriber();
        if (login.version.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return ignoreFailure(
                login.previous.isEmpty()
                        ? records.delete(RecordKind.SESSION, subscriber, login.version, context)
                        : records.put(RecordKind.SESSION, subscriber, login.previous, login.version, context));
    }

    /** Records that the BNG has reported the session as active. */
    CompletableFuture<Void> reported(RadiusPacket packet, CallContext context) {
        return put(packet, "active", ip(packet), shared.startSeconds(packet), "", context)
                .thenAccept(version -> {});
    }

    /** Returns the subscriber's addresses from the packet or, if it has none, from the session record. */
    CompletableFuture<List<Prefix>> addresses(RadiusPacket packet, CallContext context) {
        List<Prefix> reported = packet.addresses();
        return reported.isEmpty()
                ? shared.readRecord(packet, context)
                        .thenApply(found -> found.map(BaseLevelSessions::address).stream()
                                .filter(Parsed::isOk)
                                .map(Parsed::get)
                                .toList())
                : CompletableFuture.completedFuture(reported);
    }

    private static Parsed<Prefix> address(Map<String, Object> stored) {
        return AddressText.parseAddressOrPrefix(stored.getOrDefault("ip", "").toString());
    }

    /** Like {@link #write}, but returns an empty version instead of failing. */
    private CompletableFuture<String> put(
            RadiusPacket packet, String state, String ip, long startedSeconds, String ifMatch, CallContext context) {
        return write(packet, state, ip, startedSeconds, ifMatch, context).handle((version, thrown) -> {
            logFailure(thrown);
            return version == null ? "" : version;
        });
    }

    /** Writes the session record and returns its new version. */
    private CompletableFuture<String> write(
            RadiusPacket packet, String state, String ip, long startedSeconds, String ifMatch, CallContext context) {
        Map<String, Object> fields = shared.fields(packet, packet.circuit(), packet.mac(), state, ip, startedSeconds);
        return records.put(RecordKind.SESSION, packet.subscriber(), fields, ifMatch, context)
                .thenApply(written -> written.view().version().text());
    }

    /**
     * Marks the session as stopped before anything is released. The record stays for a while, so that a late report
     * does not allocate the address again.
     *
     * @return false if the subscriber has started a newer session
     */
    public CompletableFuture<Boolean> stop(RadiusPacket stop, CallContext context) {
        return stop(stop, STOP_ATTEMPTS, context);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose unwraps the nested future.
    private CompletableFuture<Boolean> stop(RadiusPacket stop, int attempts, CallContext context) {
        return records.get(RecordKind.SESSION, stop.subscriber(), context)
                .handle((found, thrown) -> {
                    if (found != null) {
                        return isSuperseded(found.fields(), stop)
                                ? CompletableFuture.completedFuture(false)
                                : writeStopped(stop, found.version().text(), attempts, context);
                    }
                    return switch (Problems.of(thrown).reason()) {
                        case NO_SUCH_RECORD -> writeStopped(stop, RecordService.NONE, attempts, context);
                        case NODE_STARTING -> writeStopped(stop, "", attempts, context);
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
            RadiusPacket stop, String previous, int attempts, CallContext context) {
        return write(stop, RadiusSessions.STOPPED, ip(stop), shared.startSeconds(stop), previous, context)
                .thenApply(version -> {
                    shared.deleteLater(stop.subscriber(), version, context);
                    return true;
                })
                .exceptionallyCompose(thrown -> {
                    if (Problems.of(thrown).reason() != Reason.VERSION_MISMATCH) {
                        logFailure(thrown);
                        return CompletableFuture.completedFuture(true);
                    }
                    // The subscriber may just have logged in again, and the address then belongs to the new session.
                    return attempts > 1 ? stop(stop, attempts - 1, context) : CompletableFuture.failedFuture(thrown);
                });
    }

    private boolean isSuperseded(Map<String, Object> stored, RadiusPacket stop) {
        return !isStopped(stored)
                && (bothHaveSessionIds(stored, stop)
                        ? !isSameSession(stored, stop)
                        : shared.startedBeforeRecord(stored, stop));
    }

    /**
     * Classifies the session of a Start or Interim-Update. A different session id alone does not make it superseded,
     * because this may be the first report of the latest session.
     */
    CompletableFuture<SessionStatus> status(RadiusPacket report, CallContext context) {
        return shared.readRecord(report, context)
                .thenApply(found -> found.map(stored -> status(stored, report)).orElse(SessionStatus.LATEST));
    }

    private SessionStatus status(Map<String, Object> stored, RadiusPacket report) {
        if (isStopped(stored)) {
            return isSameSession(stored, report) ? SessionStatus.STOPPED : SessionStatus.LATEST;
        }
        return !isSameSession(stored, report) && shared.startedBeforeRecord(stored, report)
                ? SessionStatus.SUPERSEDED
                : SessionStatus.LATEST;
    }

    /** A session id is unique only within its BNG. */
    private static boolean isSameSession(Map<String, Object> stored, RadiusPacket packet) {
        return bothHaveSessionIds(stored, packet)
                && packet.text("Acct-Session-Id").equals(stored.get("session_id"))
                && packet.bngId().equals(stored.getOrDefault("bng_id", ""));
    }
}
