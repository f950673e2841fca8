package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.IspEntryCodec;
import io.nexus.statemachine.command.CatalogueCommand.MergeIsp;
import io.nexus.statemachine.command.CatalogueCommand.PutIsp;
import io.nexus.statemachine.command.CatalogueCommand.RemoveIsp;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.IspAccepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.FieldProblem;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.IspRules;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.Rows;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores and validates the ISP configurations of the catalogue. The pools and groups that an ISP lists must exist, and
 * cannot be deleted while it lists them. Single-threaded, like the engine.
 */
final class IspRegistry {
    /** The maximum number of ISPs. Every node keeps them all in memory. */
    static final int ISPS_MAX = 10_000;

    private static final int ANY_REVISION = -1;

    private final PoolIndex pools;
    private final PoolGroupRegistry groups;
    private final PendingRemovals removals;
    private final Map<String, IspEntry> isps = new TreeMap<>();
    private final Map<String, String> ispByRealm = new HashMap<>(); // never iterated
    private int lastRevision;

    IspRegistry(PoolIndex pools, PoolGroupRegistry groups, PendingRemovals removals) {
        this.pools = pools;
        this.groups = groups;
        this.removals = removals;
    }

    void load(Rows rows) {
        isps.clear();
        ispByRealm.clear();
        byte[] last = rows.get(CatalogueKeys.lastIspRevision());
        lastRevision = last == null ? 0 : (int) new ByteReader(last).u32();
        rows.scan(
                CatalogueKeys.prefix(CatalogueKeys.ISP),
                (key, value) -> add(IspEntryCodec.decode(ByteBuffer.wrap(value))));
    }

    /** Returns a rejection if an ISP lists the pool or group, or null. */
    @Nullable
    Rejected rejectIfInUse(String poolOrGroup) {
        for (IspEntry isp : isps.values()) {
            if (isp.spec().pools().contains(poolOrGroup)) {
                return Rejected.because(
                        Reason.POOL_IN_USE,
                        "'%s' is used by ISP '%s'. Remove it from the ISP first.",
                        poolOrGroup,
                        isp.spec().id());
            }
        }
        return null;
    }

    Outcome find(String id) {
        IspEntry isp = isps.get(id);
        return isp == null
                ? new Rejected(Reason.NO_SUCH_RECORD, "id", "ISP '" + id + "' does not exist.")
                : new IspAccepted(false, isp);
    }

    /**
     * Creates or replaces an ISP configuration.
     *
     * @param revisionMin the lowest revision that the entry may get if it is written
     */
    Outcome put(PutIsp command, int revisionMin, PendingRows pending) {
        IspSpec spec = command.spec();
        IspEntry before = isps.get(spec.id());
        if (before != null && before.spec().equals(spec)) {
            return new IspAccepted(false, before);
        }
        int revision = before == null ? 0 : before.revision();
        if (command.revision() != ANY_REVISION && command.revision() != revision) {
            return mismatch(spec.id(), revision, command.revision());
        }
        if (before == null && isps.size() >= ISPS_MAX) {
            return Rejected.because(Reason.POOL_EXHAUSTED, "The catalogue is full: it has %d ISPs.", isps.size());
        }
        Rejected problem = validate(spec);
        if (problem != null) {
            return problem;
        }
        if (before != null) {
            ispByRealm.remove(before.spec().realm(), spec.id());
        }
        lastRevision = Math.max(lastRevision + 1, revisionMin);
        IspEntry entry = new IspEntry(spec, lastRevision);
        add(entry);
        pending.put(
                CatalogueKeys.lastIspRevision(),
                new ByteWriter().u32(lastRevision).toByteArray());
        pending.put(CatalogueKeys.isp(spec.id()), IspEntryCodec.encode(entry));
        return new IspAccepted(true, entry);
    }

    Outcome merge(MergeIsp command, PendingRows pending) {
        IspSpec spec = command.put().spec();
        IspEntry before = isps.get(spec.id());
        LoginPolicy stored =
                before == null ? LoginPolicy.DEFAULT : before.spec().loginPolicy();
        LoginPolicy merged = new LoginPolicy(
                (command.keepSecondLine() ? stored : spec.loginPolicy()).rejectSecondLine(),
                (command.keepPartialLogin() ? stored : spec.loginPolicy()).admitPartial(),
                (command.keepSecondLine() ? stored : spec.loginPolicy()).takeOver());
        return put(new PutIsp(spec.withLoginPolicy(merged), command.put().revision()), 1, pending);
    }

    private @Nullable Rejected validate(IspSpec spec) {
        List<FieldProblem> problems = IspRules.problems(spec);
        if (!problems.isEmpty()) {
            return invalid(problems.get(0).field(), problems.get(0).message());
        }
        for (String id : spec.pools()) {
            if (!exists(id)) {
                return new Rejected(Reason.NO_SUCH_POOL, "pools", "Pool or group '" + id + "' does not exist.");
            }
            PoolEntry pool = pools.byId(id);
            Rejected beingDeleted = pool == null ? null : removals.rejectIfBeingDeleted(pool);
            if (beingDeleted != null) {
                return beingDeleted;
            }
        }
        String other = spec.realm().isEmpty() ? null : ispByRealm.get(spec.realm());
        return other == null || other.equals(spec.id())
                ? null
                : new Rejected(
                        Reason.REALM_TAKEN,
                        "realm",
                        "Realm '" + spec.realm() + "' already belongs to ISP '" + other + "'.");
    }

    Outcome remove(RemoveIsp command, PendingRows pending) {
        IspEntry entry = isps.get(command.id());
        if (entry == null) {
            return Accepted.UNCHANGED;
        }
        if (command.revision() != ANY_REVISION && command.revision() != entry.revision()) {
            return mismatch(command.id(), entry.revision(), command.revision());
        }
        isps.remove(command.id());
        ispByRealm.remove(entry.spec().realm(), command.id());
        pending.delete(CatalogueKeys.isp(command.id()));
        return new IspAccepted(true, entry);
    }

    /** Drops references to deleted pools and groups, which a catalogue rebuilt from a stale replica may still have. */
    void reconcile(PendingRows pending) {
        for (IspEntry isp : List.copyOf(isps.values())) {
            IspSpec spec = isp.spec();
            List<String> remaining = spec.pools().stream().filter(this::exists).toList();
            if (!remaining.equals(spec.pools())) {
                put(new PutIsp(spec.withPools(remaining), ANY_REVISION), 1, pending);
            }
        }
    }

    private boolean exists(String poolOrGroup) {
        return pools.byId(poolOrGroup) != null || groups.byId(poolOrGroup) != null;
    }

    private void add(IspEntry entry) {
        isps.put(entry.spec().id(), entry);
        if (!entry.spec().realm().isEmpty()) {
            ispByRealm.put(entry.spec().realm(), entry.spec().id());
        }
    }

    private static Rejected mismatch(String id, int revision, int expected) {
        return Rejected.because(
                Reason.VERSION_MISMATCH,
                revision == 0 ? "ISP '%s' does not exist." : "ISP '%s' has revision %d, not %d.",
                id,
                revision,
                expected);
    }

    private static Rejected invalid(String field, String detail) {
        return new Rejected(Reason.INVALID_FIELD, field, detail);
    }
}
