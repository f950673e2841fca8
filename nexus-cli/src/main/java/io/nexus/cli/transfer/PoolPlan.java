package io.nexus.cli.transfer;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DeletePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseBlocksRequest;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.cluster.error.ProblemException;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the pools in a file with the cluster, and applies the difference.
 *
 * <p>A draining pool makes no new allocations, so a pool that the file marks as draining is drained only after its
 * allocations are imported. If such a pool exists and is not draining, that is a conflict: an operator may have
 * reopened it, or an earlier import was interrupted.
 *
 * <p>A new pool with blocks is <em>unfinished</em> until its blocks are paused. It drains meanwhile, so that no login binds a
 * block if the import dies. The next import of the file finishes it.
 */
public final class PoolPlan {
    /** The metadata key of the <em>import mark</em>, the entry that lets a later import change a pool. */
    public static final String IMPORT_MARK_KEY = "import";

    /** The only metadata key of an unfinished pool. The file's metadata comes later, because it may fill the map. */
    private static final String UNFINISHED = "import.unfinished";

    private final List<PoolSpec> unfinished = new ArrayList<>();
    private final List<PoolSpec> missing = new ArrayList<>();
    private final List<PoolSpec> toDrain = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private final List<String> created = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<String, NavigableMap<Prefix, io.nexus.statemachine.model.PoolSpec>> bySpace = new HashMap<>();
    private final int requestedCount;

    /**
     * Classifies the pools of the file.
     *
     * @param existing the cluster's pools by id
     * @param drain whether to drain existing pools that the file marks as draining
     */
    public PoolPlan(Collection<PoolSpec> requested, Map<String, PoolSpec> existing, boolean drain) {
        this.requestedCount = requested.size();
        if (!requested.isEmpty()) {
            existing.values().forEach(pool -> index(TargetPool.validate(pool)));
        }
        for (PoolSpec pool : requested) {
            PoolSpec current = existing.get(pool.getId());
            if (current == null) {
                String problem = admit(pool);
                if (problem == null) {
                    missing.add(pool);
                } else {
                    conflicts.add("Pool " + pool.getId() + " cannot be created: " + problem);
                }
            } else if (current.containsMetadata(UNFINISHED)
                    && matches(
                            pool.toBuilder()
                                    .clearDraining()
                                    .clearMetadata()
                                    .clearBlockLength()
                                    .build(),
                            current)) {
                unfinished.add(pool.toBuilder()
                        .setBlockLength(current.getBlockLength())
                        .build());
                if (pool.getDraining()) {
                    toDrain.add(pool);
                }
            } else if (!matches(withoutDraining(pool), current)) {
                conflicts.add("Pool " + pool.getId() + " exists with different settings ("
                        + String.join(", ", differingFields(withoutDraining(pool), current))
                        + ") and is left unchanged. Use `nexus pool update` or `nexus apply` to change it.");
            } else if (pool.getDraining() && !current.getDraining() && drain) {
                toDrain.add(pool);
            } else if (pool.getDraining() && !current.getDraining()) {
                conflicts.add("Pool " + pool.getId()
                        + " is draining in the file but not in the cluster: it was reopened, or an import was"
                        + " interrupted. Add --drain to drain it.");
            }
        }
    }

    /** Returns why the cluster would not create the pool, or else records its addresses and returns null. */
    private @Nullable String admit(PoolSpec pool) {
        try {
            var spec = TargetPool.validate(pool);
            var before = bySpace.getOrDefault(spec.space(), new TreeMap<>())
                    .floorEntry(spec.addresses().last());
            if (before != null && before.getValue().addresses().overlaps(spec.addresses())) {
                return "it overlaps pool " + before.getValue().id() + ".";
            }
            index(spec);
            return null;
        } catch (ProblemException invalid) {
            return String.valueOf(invalid.getMessage());
        }
    }

    private void index(io.nexus.statemachine.model.PoolSpec spec) {
        bySpace.computeIfAbsent(spec.space(), space -> new TreeMap<>())
                .put(spec.addresses().first(), spec);
    }

    /** Returns the pools that {@link #create} creates, as they are until {@link #drain}. */
    List<PoolSpec> newPools() {
        return missing.stream().map(PoolPlan::withoutDraining).toList();
    }

    /** Creates the missing pools. If the cluster refuses one, deletes those that it has just created. Blocks. */
    public void create(NexusClient client) {
        try {
            createAll(client);
        } catch (NexusClientException failure) {
            if (RequestWindow.isRefusal(failure)
                    || Reason.PERMISSION_DENIED.name().equals(failure.reason())) {
                created.forEach(id -> delete(client, id, failure));
            }
            throw failure;
        }
    }

    /** The deletion is forced, because the RADIUS clients file may name a pool that did not exist before the import. */
    private static void delete(NexusClient client, String id, NexusClientException refusal) {
        try {
            Responses.await(client.deletePool(
                    DeletePoolRequest.newBuilder().setId(id).setForce(true).build()));
        } catch (NexusClientException failure) {
            throw new CommandException(
                    ExitCode.of(refusal),
                    refusal.getMessage() + " The new pools from " + id + " on remain: " + failure.getMessage());
        }
    }

    private void createAll(NexusClient client) {
        unfinished.forEach(pool -> finish(client, pool));
        for (PoolSpec pool : newPools()) {
            if (pool.getBlockLength() == 0) {
                create(client, pool);
            } else {
                create(client, asUnfinished(pool));
                finish(client, pool);
            }
        }
    }

    /** Returns a pool of the cluster without the mark and the drain of an unfinished pool. */
    static PoolSpec asFinished(PoolSpec pool) {
        return pool.containsMetadata(UNFINISHED)
                ? pool.toBuilder().clearDraining().removeMetadata(UNFINISHED).build()
                : pool;
    }

    private void finish(NexusClient client, PoolSpec pool) {
        pauseBlocks(client, pool);
        PoolSpec from =
                asUnfinished(new ImportPoolReader(client).pool(pool.getId()).getSpec());
        PoolSpec to = asFinished(from).toBuilder()
                .putAllMetadata(pool.getMetadataMap())
                .build();
        new PoolUpdate(from, to).apply(client);
    }

    private static PoolSpec asUnfinished(PoolSpec pool) {
        return pool.toBuilder()
                .setDraining(true)
                .clearMetadata()
                .putMetadata(UNFINISHED, "true")
                .build();
    }

    /**
     * Pauses the blocks of a new pool, because BNGs may still announce those of the pool that the file came from. Only the
     * admin role may do that; for any other caller, the pool loses its block length instead.
     */
    private void pauseBlocks(NexusClient client, PoolSpec pool) {
        if (pool.getBlockLength() == 0) {
            return;
        }
        try {
            Responses.await(client.blocks()
                    .release(ReleaseBlocksRequest.newBuilder()
                            .setPoolId(pool.getId())
                            .setAll(true)
                            .build()));
            notes.add("Pool " + pool.getId() + " binds and publishes no block for an hour.");
        } catch (NexusClientException refusal) {
            if (!Reason.PERMISSION_DENIED.name().equals(refusal.reason())) {
                throw refusal;
            }
            Responses.await(client.updatePool(UpdatePoolRequest.newBuilder()
                    .setSpec(PoolSpec.newBuilder().setId(pool.getId()))
                    .addFields("block_length")
                    .build()));
            notes.add("Pool " + pool.getId()
                    + " was created without its block length, which an import needs the admin role"
                    + " for. Once no BNG announces its earlier blocks, run `nexus pool update " + pool.getId()
                    + " --block-length " + pool.getBlockLength() + "`.");
        }
    }

    private void create(NexusClient client, PoolSpec pool) {
        CreatePoolRequest request = CreatePoolRequest.newBuilder().setSpec(pool).build();
        Responses.await(client.createPool(request));
        created.add(pool.getId());
    }

    /** Returns a sentence for each pool whose blocks {@link #create} has paused or left out. */
    List<String> notes() {
        return notes;
    }

    /** Drains the pools that need it. Call this last, because a draining pool accepts no allocations. Blocks. */
    public void drain(NexusClient client) {
        List<PoolSpec> ready = new ArrayList<>(toDrain);
        missing.stream().filter(PoolSpec::getDraining).forEach(ready::add);
        Set<String> ownIds = Stream.concat(missing.stream(), unfinished.stream())
                .map(PoolSpec::getId)
                .collect(Collectors.toSet());
        ready.forEach(pool -> drain(client, pool.getId(), ownIds.contains(pool.getId())));
    }

    /** @param isOwn true if an import has created the pool. It served no login before, so its drain is forced. */
    private static void drain(NexusClient client, String id, boolean isOwn) {
        try {
            Responses.await(client.updatePool(UpdatePoolRequest.newBuilder()
                    .setSpec(PoolSpec.newBuilder().setId(id).setDraining(true))
                    .addFields("draining")
                    .setForce(isOwn)
                    .build()));
        } catch (NexusClientException refusal) {
            if (!Reason.UNSAFE_CHANGE.name().equals(refusal.reason())) {
                throw refusal;
            }
            throw new CommandException(
                    ExitCode.REFUSED,
                    "The rows are imported, but pool " + id + " stays open, because its drain would stop logins. Give"
                            + " those logins another pool (docs/daily/renumber-pool.md), and run the import again.",
                    refusal);
        }
    }

    /** Returns the number of pools that are not in the cluster. */
    public int newCount() {
        return missing.size();
    }

    public int unchanged() {
        return requestedCount - missing.size() - toDrain.size() - conflicts.size();
    }

    /** Returns the number of existing pools that this import drains. */
    public int drainCount() {
        return toDrain.size();
    }

    /** Returns one message for each conflict. */
    public List<String> conflicts() {
        return conflicts;
    }

    private static PoolSpec withoutDraining(PoolSpec pool) {
        return pool.toBuilder().clearDraining().build();
    }

    /** Returns whether every field that the file sets has the same value in the existing pool. */
    static boolean matches(PoolSpec requested, PoolSpec existing) {
        return differingFields(requested, existing).isEmpty();
    }

    private static List<String> differingFields(PoolSpec requested, PoolSpec existing) {
        List<String> fields = new ArrayList<>();
        for (Map.Entry<FieldDescriptor, Object> field : requested.getAllFields().entrySet()) {
            boolean isIpv4PrefixLength = field.getKey().getName().equals("prefix_length")
                    && !existing.getCidr().contains(":");
            if (!isIpv4PrefixLength && !field.getValue().equals(existing.getField(field.getKey()))) {
                fields.add(field.getKey().getName());
            }
        }
        return fields;
    }
}
