package io.nexus.server.simulation;

import io.nexus.server.service.history.HistoryReader;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the leaders' state in the words that a {@link PacketScript} expects. */
final class ScriptedQueries {
    private final SimulatedCluster cluster;

    ScriptedQueries(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    String address(String address) {
        UnitRow row = row(address);
        if (row == null) {
            return "free";
        }
        if (row.suspicion() != null) {
            return "suspect " + user(row.holder()) + " " + row.suspicion().cause();
        }
        if (row instanceof FormerRow former) {
            return former.kind().isForItsOwner() ? "held " + user(row.holder()) : "quarantined";
        }
        return "leased " + user(row.holder());
    }

    String sessions(String address) {
        return row(address) instanceof AllocationRow lease
                ? list(lease.usage().sessions().stream()
                        .map(session -> session.id() + ":" + session.state())
                        .sorted())
                : "none";
    }

    String promise(PoolEntry pool, String bng) {
        OptInRow row = cluster.optIn(pool, bng);
        return row != null && row.hasTwoTables() ? "yes" : "no";
    }

    String learning(PoolEntry pool) {
        LearningRow row = cluster.learning(pool);
        return row != null && row.phase() == LearningRow.Phase.LEARNING ? "yes" : "no";
    }

    String history(String address, long millis) {
        HistoryReader.StoredHistory history = cluster.whoHad(address, millis, millis + 1);
        Stream<String> holders = history.entries().stream()
                .map(entry -> user(entry.holder()) + (entry.mac().length == 0 ? "" : "/" + entry.mac()[5]));
        Stream<String> warnings = history.warnings().stream()
                .map(warning -> warning.doubt().kind().name());
        return list(Stream.concat(holders.sorted(), warnings.sorted()).distinct());
    }

    private @Nullable UnitRow row(String address) {
        PoolEntry pool = cluster.poolOf(address);
        if (pool == null) {
            throw new IllegalArgumentException("no pool contains " + address);
        }
        long unit = AddressPlan.unitContaining(pool.spec(), SimulatedCluster.prefix(address))
                .orElseThrow();
        byte[] row = cluster.image(pool.segment()).rows().get(RowKeys.allocation(pool.instance(), unit));
        return row == null ? null : UnitRow.decode(row);
    }

    private static String user(Identity holder) {
        return holder.subscriber().replace("@" + Isp.REALM, "");
    }

    private static String list(Stream<String> words) {
        String text = words.collect(Collectors.joining(" "));
        return text.isEmpty() ? "none" : text;
    }
}
