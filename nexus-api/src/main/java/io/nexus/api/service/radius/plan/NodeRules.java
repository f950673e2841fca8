package io.nexus.api.service.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.api.error.Problem;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.radius.packet.AttributeText;
import io.nexus.api.service.radius.packet.PacketIdentity;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.radius.packet.ReportedAddresses;
import io.nexus.api.service.radius.packet.RestartTime;
import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.radius.session.LeaseSource;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.allocator.session.ReportInterval;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates a node's plans, and makes its other RADIUS decisions that differ between feature levels. This class states today's
 * rules, and the subclasses in {@code level3} to {@code level1} override them. Pure.
 */
public class NodeRules {
    /** A BNG with more leases might give up before they have all ended. */
    private static final int AWAITED_LEASES_MAX = 2_048;

    private final int featureLevel;

    public NodeRules(int featureLevel) {
        this.featureLevel = featureLevel;
    }

    public LoginPlan loginPlan(LoginPlan.Request request) {
        return new LoginPlan(request);
    }

    /** Returns the shortest report interval that the BNG has shown in the login's pools, or else {@link Long#MAX_VALUE}. */
    public long shownSeconds(RadiusPacket packet, List<LeaseSource> sources, PoolDirectory directory) {
        long shortest = Long.MAX_VALUE;
        Bng bng = PacketIdentity.bngOf(packet);
        for (LeaseSource source : sources) {
            for (String poolId : source.poolIds()) {
                PoolEntry pool = directory.byId(poolId);
                if (pool != null) {
                    shortest = Math.min(shortest, directory.shownIntervalSeconds(pool.instance(), bng));
                }
            }
        }
        return withoutDelays(shortest);
    }

    /** A retransmitted report shortens the gap to the next one, so a gap a little below the minimum of RFC 2869 counts as that minimum. */
    protected long withoutDelays(long shownSeconds) {
        long minimum = TimeUnit.MILLISECONDS.toSeconds(ReportInterval.STANDARD_MILLIS_MIN);
        return shownSeconds > minimum * 2 / 3 ? Math.max(shownSeconds, minimum) : shownSeconds;
    }

    /** True if the login may have failed only because the replica lacks the latest move of its static address. */
    public boolean mayLackStaticMove(Problem refusal) {
        return refusal.reason() == Reason.ADDRESS_RESERVED;
    }

    public ReportPlan reportPlan(ReportPlan.Packet packet, PoolDirectory directory) {
        return new ReportPlan(packet, directory);
    }

    /** Returns a report's timing, which also tells the leader the feature level; null if the level's reports have none. */
    public @Nullable ReportTiming timing(RadiusPacket packet, PacketIdentity identity, long nowMillis) {
        String verbatimId = AttributeText.isVerbatim(identity.sessionId()) ? identity.sessionId() : "";
        String path = AttributeText.abbreviate(packet.text(RadiusPacket.PATH), ReportTiming.PATH_BYTES_MAX);
        return packet.timing(nowMillis)
                .atLevel(featureLevel)
                .withNames(packet.sentNames().without(verbatimId, ""))
                .via(path, packet.isCopy());
    }

    /**
     * Returns whether the subscriber has a lease for each address, and all leases list the session. Its Start or Interim-Update
     * then needs no session record, which only decides whether a report replaces an {@code INHERITED} placeholder.
     */
    public boolean skipsSessionRecord(Subscriber subscriber, PacketIdentity identity, ReportedAddresses addresses) {
        List<StoredUnit> held = subscriber.leases();
        return !subscriber.isCrowded()
                && !held.isEmpty()
                && held.size()
                        >= addresses.entries().size() + addresses.routes().size()
                && !any(
                        held,
                        unit -> !identity.isListedIn(unit.lineLease()) || mayHaveUnrecordedSession(unit.lineLease()));
    }

    private static boolean mayHaveUnrecordedSession(@Nullable AllocationRow lease) {
        return lease == null
                || lease.usage().binding() == null
                || any(lease.usage().sessions(), session -> session.state() == AccountingSession.State.INHERITED);
    }

    /** True if the segments end the leases of a restarted BNG after the node has answered. */
    public boolean queuesRestart(long leases) {
        return leases > AWAITED_LEASES_MAX;
    }

    /** Returns the Event-Timestamp that the commands of an Accounting-On or Accounting-Off carry; 0 for none. */
    public long restartEventMillis(RadiusPacket packet, long nowMillis) {
        return packet.timing(nowMillis).eventMillis();
    }

    /** True if the sessions may still be up, because the packet does not say when the BNG restarted. */
    public boolean doubtsRestart(RadiusPacket packet, long nowMillis) {
        return !RestartTime.isIn(packet, nowMillis);
    }

    /** True for a copied Accounting-On or Accounting-Off, whose BNG may have gone back from the proxy to the AAA server. */
    public boolean endsProxiedSessions(RadiusPacket restart) {
        return restart.isCopy();
    }

    /** SR OS marks its services, and otherwise names a queue instance in Acct-Multi-Session-Id, which is no parent session. */
    public String parentId(RadiusPacket packet) {
        boolean isQueue = !packet.text("Alc-Client-Hardware-Addr").isEmpty()
                && !packet.isServiceSession()
                && packet.integer("Acct-Link-Count") == 0;
        return isQueue ? "" : packet.parentSessionId();
    }
}
