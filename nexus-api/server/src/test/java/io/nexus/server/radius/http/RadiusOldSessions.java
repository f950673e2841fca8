package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.plan.LoginNumbers;
import io.nexus.server.radius.session.RadiusLease;
import io.nexus.server.radius.session.RadiusSessions;
import io.nexus.server.service.RequestValidator;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.SessionReport;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Starts sessions with the commands that the nodes of the first two releases proposed, because their leases outlive an upgrade. */
final class RadiusOldSessions {
    private final LocalCluster cluster;

    RadiusOldSessions(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** At feature level 0, a lease lists no session, and only the session record has its id. */
    RadiusLine upAtLevel0(RadiusLine line, String poolId, String address) {
        line.give(address.contains("/") ? "Delegated-IPv6-Prefix" : "Framed-IP-Address", address);
        RadiusPacket packet = line.packet();
        PoolEntry pool = cluster.directory.byId(poolId);
        commit(pool, allocate(packet, pool));
        new RadiusSessions(cluster.records, () -> Instant.ofEpochMilli(cluster.clockMillis.get()), () -> false)
                .reported(packet, PacketIdentity.of(packet), false, LocalCluster.deadline())
                .join();
        return line;
    }

    /** At feature level 1, a lease lists its session, but the report has no timing, so the pool keeps no row for the BNG. */
    RadiusLine upAtLevel1(RadiusLine line, String poolId, String ipv4Address) {
        line.give("Framed-IP-Address", ipv4Address);
        RadiusPacket packet = line.packet();
        PacketIdentity identity = PacketIdentity.of(packet);
        PoolEntry pool = cluster.directory.byId(poolId);
        long seconds = RadiusLease.seconds(pool.spec());
        long login = LoginNumbers.of(packet, identity, packet.subscriber());
        LoginAttempt attempt = new LoginAttempt(
                new LeaseUsage.Binding(identity.line(), 1, true, 0, 0),
                identity.bng(),
                identity.sessionId(),
                login,
                login,
                seconds,
                false,
                FeatureLevel.LEVEL_1,
                false,
                List.of());
        commit(pool, new SessionCommand.Login(allocate(packet, pool), attempt));
        SessionReport start = new SessionReport(
                Set.of(),
                packet.subscriber(),
                identity.bng(),
                identity.line(),
                identity.attachment(),
                identity.sessionId(),
                "",
                0,
                0,
                cluster.clockMillis.get(),
                identity.hashAtBng(identity.sessionId(), packet.subscriber(), identity.mac()),
                null);
        commit(
                pool,
                new SessionCommand.Report(
                        pool.instance(),
                        start,
                        packet.addresses(),
                        SessionCommand.Report.NO_UNIT,
                        false,
                        false,
                        seconds));
        return line;
    }

    private static Command allocate(RadiusPacket packet, PoolEntry pool) {
        PacketIdentity identity = PacketIdentity.of(packet);
        return new Command.Allocate(
                pool.instance(),
                Identity.of(packet.subscriber()),
                RequestValidator.mac(identity.mac()),
                packet.addresses().stream()
                        .filter(pool.spec().cidr()::contains)
                        .findFirst()
                        .orElseThrow(),
                null,
                RadiusLease.seconds(pool.spec()),
                identity.attachment());
    }

    private void commit(PoolEntry pool, Command command) {
        assertThat(cluster.router
                        .submit(pool.segment(), 0, command, LocalCluster.deadlineNanos())
                        .join()
                        .outcome())
                .isNotInstanceOf(Outcome.Rejected.class);
    }
}
