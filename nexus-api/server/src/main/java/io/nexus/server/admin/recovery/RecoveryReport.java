package io.nexus.server.admin.recovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.api.v1.FoundPage;
import io.nexus.api.v1.RecoverEvent;
import io.nexus.api.v1.RecoveredAddress;
import io.nexus.api.v1.RecoveryResult;
import io.nexus.crdt.Position;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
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

    private final RecoveryContext context;
    private final List<String> losses;
    private final Incarnation incarnation;
    private final ReplicaReport source;
    private final Map<OrphanSearch.Candidate, ReplicaReport> orphans;
    private final List<RecoveredAddress> addresses = new ArrayList<>();

    private enum AdoptionOutcome {
        /** The holder keeps the address. */
        ADOPTED,
        /** The holder now has another address. This one is blocked for as long as the holder may still use it. */
        QUARANTINED,
        /** Another subscriber holds the address, so it was granted to two subscribers. */
        COLLIDED,
        /** The pool is gone, the address is excluded, expired or released, or accounting has restored the session. */
        UNPLACED
    }

    RecoveryReport(
            RecoveryContext context,
            Incarnation incarnation,
            ReplicaReport source,
            List<String> losses,
            Map<OrphanSearch.Candidate, ReplicaReport> orphans) {
        this.context = context;
        this.losses = losses;
        this.incarnation = incarnation;
        this.source = source;
        this.orphans = orphans;
    }

    /**
     * Saves the orphans to disk. Must run before the recovery decision, after which their replicas are overwritten.
     *
     * @param replicator receives each saved page, to copy it to the other nodes
     */
    void saveOrphans(Consumer<FoundPage> replicator) {
        for (FoundPage page : PendingOrphanStore.toPages(incarnation, orphans)) {
            PendingOrphanStore.save(context.files(), page);
            replicator.accept(page);
        }
    }

    /**
     * Records the outcomes of one batch of orphans.
     *
     * @param allocations the current allocations, as {@code Command.AdoptOrphans} returned them
     */
    void recordOutcomes(
            List<OrphanSearch.Candidate> batch, List<Allocation> allocations, Consumer<RecoverEvent> events) {
        for (OrphanSearch.Candidate candidate : batch) {
            RecoveredAddress recovered = outcomeOf(candidate, allocations);
            addresses.add(recovered);
            events.accept(RecoverEvent.newBuilder().setAddress(recovered).build());
        }
    }

    private RecoveredAddress outcomeOf(OrphanSearch.Candidate candidate, List<Allocation> allocations) {
        Orphan orphan = candidate.orphan();
        String foundOn = nodeNameOf(candidate);
        Allocation current = allocations.stream()
                .filter(allocation -> allocation.instance() == orphan.instance() && allocation.unit() == orphan.unit())
                .findFirst()
                .orElse(null);
        if (current != null) {
            boolean sameHolder = current.holder().equals(candidate.holder());
            return address(
                    candidate,
                    sameHolder ? AdoptionOutcome.ADOPTED : AdoptionOutcome.COLLIDED,
                    foundOn,
                    current.holder().subscriber());
        }
        return allocations.stream()
                .filter(allocation -> allocation.instance() == orphan.instance()
                        && allocation.holder().equals(candidate.holder()))
                .findFirst()
                .map(instead -> address(
                        candidate,
                        AdoptionOutcome.QUARANTINED,
                        foundOn,
                        instead.prefix().toString()))
                .orElseGet(() -> address(candidate, AdoptionOutcome.UNPLACED, foundOn, ""));
    }

    private String nodeNameOf(OrphanSearch.Candidate candidate) {
        ReplicaReport replica = orphans.get(candidate);
        return replica == null ? "" : replica.name();
    }

    private RecoveredAddress address(
            OrphanSearch.Candidate candidate, AdoptionOutcome outcome, String foundOn, String currentHolderOrAddress) {
        PoolEntry pool = pool(candidate.orphan().instance());
        Identity holder = candidate.holder();
        return RecoveredAddress.newBuilder()
                .setSegment(incarnation.segment())
                .setFate(outcome.name())
                .setPoolId(pool == null ? "" : pool.spec().id())
                .setIp(
                        pool == null
                                ? ""
                                : AddressPlan.prefix(
                                                pool.spec(), candidate.orphan().unit())
                                        .toString())
                .setSubscriberId(holder.subscriber())
                .setFoundOn(foundOn)
                .setNow(currentHolderOrAddress)
                .build();
    }

    private @Nullable PoolEntry pool(int instance) {
        byte[] row = context.store().segment(incarnation.segment()).get(RowKeys.pool(instance));
        return row == null ? null : PoolRow.decode(row).entry();
    }

    RecoverEvent finish() {
        Position parent = incarnation.parent();
        RecoveryResult.Builder result = RecoveryResult.newBuilder()
                .setSegment(incarnation.segment())
                .setIncarnation(incarnation.number())
                .setKept(parent.live())
                .setAdopted(count(AdoptionOutcome.ADOPTED))
                .setQuarantined(count(AdoptionOutcome.QUARANTINED))
                .setCollided(count(AdoptionOutcome.COLLIDED))
                .setUnplaced(count(AdoptionOutcome.UNPLACED));
        String path = write(addresses, result);
        return RecoverEvent.newBuilder().setResult(result.setReport(path)).build();
    }

    private long count(AdoptionOutcome outcome) {
        return addresses.stream()
                .filter(address -> address.getFate().equals(outcome.name()))
                .count();
    }

    private String write(List<RecoveredAddress> lines, RecoveryResult.Builder totals) {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(json(line)).append('\n'));
        text.append(json(totals)).append('\n');
        String name = "segment-" + incarnation.segment() + "-incarnation-" + incarnation.number() + "-from-"
                + source.name().replaceAll("[^A-Za-z0-9._-]", "_") + ".jsonl";
        return context.files()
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

    private String json(RecoveryResult.Builder totals) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("segment", totals.getSegment());
        line.put("incarnation", totals.getIncarnation());
        line.put("source", source.name());
        line.put("gone_on_from_seq", incarnation.parent().seq());
        line.put("kept", totals.getKept());
        line.put("adopted", totals.getAdopted());
        line.put("quarantined", totals.getQuarantined());
        line.put("collided", totals.getCollided());
        line.put("unplaced", totals.getUnplaced());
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
