package io.nexus.cli.transfer.proposal;

import io.nexus.api.v1.Group;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.PoolRows;
import io.nexus.cli.transfer.PoolSplit;
import io.nexus.cli.transfer.validation.ImportMark;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.model.AddressRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says where a file needs the pool of an earlier import to be {@linkplain PoolSplit split}. A <em>run</em> is a span of the pool
 * that the file gives to one name and subnet. If a guess has {@code .2-.200} and the file states {@code homes} as {@code .2-.99}
 * and {@code shops} as {@code .100-.150}, the pieces are these two runs and {@code .151-.200}.
 */
public final class PoolCut {
    private final KnownPool pool;
    private final ImportMark mark;
    private final List<Part> runs = new ArrayList<>();

    /** @param claims the ascending parts of the file's stated names inside the pool */
    PoolCut(KnownPool pool, List<Part> claims, int runPartsMax) {
        this.pool = pool;
        this.mark = Objects.requireNonNull(pool.mark());
        AddressSet stated = mark.isStated() ? PoolDraft.dynamicMembers(pool) : new AddressSet();
        int runParts = 0;
        for (Part part : claims) {
            if (part.shape().length() != pool.unitLength() || stated.overlaps(part.addresses())) {
                continue; // Where two files disagree, the earlier one wins.
            }
            Part last = runs.isEmpty() ? part : runs.get(runs.size() - 1);
            AddressRange span = last.addresses().span(part.addresses());
            if (!runs.isEmpty()
                    && last.name().equals(part.name())
                    && Objects.equals(last.subnet(), part.subnet())
                    && !stated.overlaps(span)
                    && runParts < runPartsMax) {
                runs.set(runs.size() - 1, last.at(span));
                runParts++;
            } else {
                runs.add(part);
                runParts = 1;
            }
        }
        runs.removeIf(run -> mark.isStated() && run.name().equals(mark.name()));
    }

    public String poolId() {
        return pool.id();
    }

    /** Returns false if the pool can take the file's addresses as a whole. */
    boolean isNeeded() {
        return runs.size() > 1
                || runs.stream()
                        .anyMatch(run -> mark.isStated()
                                || (run.subnet() != null && !pool.addresses().isInside(run.subnet())));
    }

    /**
     * Plans the split.
     *
     * @param groups the pool ids of each pool group
     * @param isTaken whether an id is not available for a piece
     */
    public PoolSplit split(PoolRows rows, Map<String, List<String>> groups, Predicate<String> isTaken) {
        AddressSet members = PoolDraft.members(pool);
        rows.addresses().forEach(address -> members.add(AddressRange.of(address)));
        AddressSet dynamic = PoolDraft.dynamicMembers(pool);
        Iterator<String> ids = Stream.iterate(1, suffix -> suffix + 1)
                .map(suffix -> pool.id() + "-" + suffix)
                .filter(isTaken.negate())
                .iterator();
        List<PoolSpec> pieces = new ArrayList<>();
        List<String> successors = new ArrayList<>();
        for (Part section : sections()) {
            AddressRange span = members.spanIn(section.addresses());
            if (span == null) {
                continue;
            }
            PoolSpec.Builder piece = pool.spec().toBuilder().setId(ids.next());
            PoolDraft.setAddresses(piece, span, members, dynamic);
            boolean keepsAttribute = section.shape().attribute() == pool.attribute();
            if (!keepsAttribute) {
                piece.setRadiusAttribute(section.shape().attribute().text());
            }
            boolean keepsGroups =
                    keepsAttribute && (!mark.isStated() || section.name().equals(mark.name()));
            if (keepsGroups) {
                successors.add(piece.getId());
            }
            pieces.add((keepsGroups ? mark : new ImportMark(section.name(), false)).on(piece.build()));
        }
        List<Group> before = new ArrayList<>();
        List<Group> after = new ArrayList<>(List.of(group(pool.id(), successors)));
        groups.forEach((id, pools) -> {
            if (pools.contains(pool.id())) {
                before.add(group(id, pools));
                after.add(group(
                        id,
                        pools.stream()
                                .flatMap(member -> member.equals(pool.id()) ? successors.stream() : Stream.of(member))
                                .toList()));
            }
        });
        after.removeIf(group -> group.getPoolsCount() == 0);
        return new PoolSplit(pool.spec(), pieces, before, after, rows);
    }

    /** Returns the runs and the spans between them in ascending order. Together they cover the pool. */
    private List<Part> sections() {
        AddressSet covered = new AddressSet();
        runs.forEach(run -> covered.add(run.addresses()));
        Part whole = new Part(
                pool.addresses(),
                Part.Use.DYNAMIC,
                new Part.Shape(pool.unitLength(), pool.attribute()),
                null,
                mark.name());
        return Stream.concat(
                        runs.stream(), covered.gapsIn(pool.addresses()).stream().map(whole::at))
                .sorted(Comparator.comparing(Part::first))
                .toList();
    }

    private static Group group(String id, List<String> pools) {
        return Group.newBuilder().setId(id).addAllPools(pools).build();
    }
}
