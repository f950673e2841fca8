package io.nexus.api.admin.recovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.admin.recovery.replay.OrphanSearch;
import io.nexus.api.v1.FoundPage;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoveredAddress;
import io.nexus.api.v1.RecoveryResult;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records the outcome for each orphan of a recovery and writes the report file: one JSON object per line, with the
 * totals in the last line. Allocations that the source already had are counted but not listed. Single-threaded; blocks
 * on disk.
 */
final class RecoveryReport {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final RecoveryContext ports;
    private final List<String> losses;
    private final Incarnation incarnation;
    private final ReplicaReport source;
    private final Map<OrphanSearch.Found, ReplicaReport> orphans;
    private final List<RecoveredAddress> addresses = new ArrayList<>();

    private enum Fate {
        /** The holder keeps the address. */
        ADOPTED,
        /** The holder now has another address. This one is blocked for as long as the holder may still use it. */
        QUARANTINED,
        /** Another subscriber holds the address, so it was granted to two subscribers. */
        COLLIDED,
        /** The pool is gone, or the address is excluded, expired or released. */
        UNPLACED
    }

    RecoveryReport(
            RecoveryContext ports,
            Incarnation incarnation,
            ReplicaReport source,
            List<String> losses,
            Map<OrphanSearch.Found, ReplicaReport> orphans) {
        this.ports = ports;
        this.losses = losses;
        this.incarnation = incarnation;
        this.source = source;
        this.orphans = orphans;
    }

    /**
     * Saves the orphans to disk. Must run before the recovery decision, after which their replicas are overwritten.
     *
     * @param others receives each saved page, to copy it to the other nodes
     */
    void begun(Consumer<FoundPage> others) {
        for (FoundPage page : PendingOrphanStore.pages(incarnation, orphans)) {
            PendingOrphanStore.keep(ports.files(), page);
            others.accept(page);
        }
    }

    /**
     * Records the outcomes of one batch of orphans.
     *
     * @param answers the current allocations, as {@code Command.AdoptOrphans} returned them
     */
    void settled(List<OrphanSearch.Found> some, List<Allocation> answers, Consumer<RecoverEvent> events) {
        for (OrphanSearch.Found each : some) {
            RecoveredAddress settled = settled(each, answers);
            addresses.add(settled);
            events.accept(RecoverEvent.newBuilder().setAddress(settled).build());
        }
    }

    private RecoveredAddress settled(OrphanSearch.Found each, List<Allocation> answers) {
        Orphan orphan = each.orphan();
        String foundOn = name(each);
        Allocation there = answers.stream()
                .filter(answer -> answer.instance() == orphan.instance() && answer.unit() == orphan.unit())
                .findFirst()
                .orElse(null);
        if (there != null) {
            boolean own = there.owner().equals(each.owner());
            return address(
                    each,
                    own ? Fate.ADOPTED : Fate.COLLIDED,
                    foundOn,
                    there.owner().subscriber());
        }
        return answers.stream()
                .filter(answer ->
                        answer.instance() == orphan.instance() && answer.owner().equals(each.owner()))
                .findFirst()
                .map(instead -> address(
                        each, Fate.QUARANTINED, foundOn, instead.prefix().toString()))
                .orElseGet(() -> address(each, Fate.UNPLACED, foundOn, ""));
    }

    private String name(OrphanSearch.Found each) {
        ReplicaReport at = orphans.get(each);
        return at == null ? "" : at.name();
    }

    private RecoveredAddress address(OrphanSearch.Found each, Fate fate, String foundOn, String now) {
        PoolEntry pool = pool(each.orphan().instance());
        Identity owner = each.owner();
        return RecoveredAddress.newBuilder()
                .setSegment(incarnation.segment())
                .setFate(fate.name())
                .setPoolId(pool == null ? "" : pool.spec().id())
                .setIp(
                        pool == null
                                ? ""
                                : AddressPlan.prefix(pool.spec(), each.orphan().unit())
                                        .toString())
                .setSubscriberId(owner.subscriber())
                .setFoundOn(foundOn)
                .setNow(now)
                .build();
    }

    private @Nullable PoolEntry pool(int instance) {
        byte[] row = ports.store().segment(incarnation.segment()).get(RowKeys.pool(instance));
        return row == null ? null : PoolRow.decode(row).entry();
    }

    RecoverEvent finish() {
        Position parent = incarnation.parent();
        RecoveryResult.Builder result = RecoveryResult.newBuilder()
                .setSegment(incarnation.segment())
                .setIncarnation(incarnation.number())
                .setKept(parent.live())
                .setAdopted(count(Fate.ADOPTED))
                .setQuarantined(count(Fate.QUARANTINED))
                .setCollided(count(Fate.COLLIDED))
                .setUnplaced(count(Fate.UNPLACED));
        String path = write(addresses, result);
        return RecoverEvent.newBuilder().setResult(result.setReport(path)).build();
    }

    private long count(Fate fate) {
        return addresses.stream()
                .filter(address -> address.getFate().equals(fate.name()))
                .count();
    }

    private String write(List<RecoveredAddress> lines, RecoveryResult.Builder sums) {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(json(line)).append('\n'));
        text.append(json(sums)).append('\n');
        String name = "segment-" + incarnation.segment() + "-incarnation-" + incarnation.number() + "-from-"
                + source.name().replaceAll("[^A-Za-z0-9._-]", "_") + ".jsonl";
        return ports.files()
                .write(name, text.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static String json(RecoveredAddress address) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("fate", address.getFate());
        line.put("pool_id", address.getPoolId());
        line.put("ip", address.getIp());
        line.put("subscriber_id", address.getSubscriberId());
        line.put("found_on", address.getFoundOn());
        line.put("now", address.getNow());
        return text(line);
    }

    private String json(RecoveryResult.Builder sums) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("segment", sums.getSegment());
        line.put("incarnation", sums.getIncarnation());
        line.put("source", source.name());
        line.put("gone_on_from_seq", incarnation.parent().seq());
        line.put("kept", sums.getKept());
        line.put("adopted", sums.getAdopted());
        line.put("quarantined", sums.getQuarantined());
        line.put("collided", sums.getCollided());
        line.put("unplaced", sums.getUnplaced());
        line.put("may_be_missing", losses);
        return text(line);
    }

    private static String text(Map<String, Object> line) {
        try {
            return JSON.writeValueAsString(line);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot serialize a line of the recovery report", e);
        }
    }
}
