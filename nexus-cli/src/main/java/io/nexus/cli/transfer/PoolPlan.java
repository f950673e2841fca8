package io.nexus.cli.transfer;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.common.Responses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Compares the pools in a file with the cluster, and applies the difference.
 *
 * <p>A draining pool makes no new allocations, so a pool that the file marks as draining is drained only after its
 * allocations are imported. If such a pool exists and is not draining, that is a conflict: an operator may have
 * reopened it, or an earlier import was interrupted.
 */
public final class PoolPlan {
    private final List<PoolSpec> fresh = new ArrayList<>();
    private final List<PoolSpec> drained = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private final int asked;

    /**
     * Classifies the pools of the file.
     *
     * @param existing the cluster's pools by id
     * @param drain whether to drain existing pools that the file marks as draining
     */
    public PoolPlan(Collection<PoolSpec> asked, Map<String, PoolSpec> existing, boolean drain) {
        this.asked = asked.size();
        for (PoolSpec pool : asked) {
            PoolSpec there = existing.get(pool.getId());
            if (there == null) {
                fresh.add(pool);
            } else if (!isAsAsked(withoutDraining(pool), there)) {
                conflicts.add("Pool " + pool.getId() + " exists with different settings and is left unchanged.");
            } else if (pool.getDraining() && !there.getDraining() && drain) {
                drained.add(pool);
            } else if (pool.getDraining() && !there.getDraining()) {
                conflicts.add("Pool " + pool.getId()
                        + " is draining in the file but not in the cluster: it was reopened, or an import was"
                        + " interrupted. Add --drain to drain it.");
            }
        }
    }

    /** Creates the missing pools. Blocks. */
    public void create(NexusClient client) {
        for (PoolSpec pool : fresh) {
            Responses.await(client.createPool(CreatePoolRequest.newBuilder()
                    .setSpec(withoutDraining(pool))
                    .build()));
        }
    }

    /** Drains the pools that need it. Call this last, because a draining pool accepts no allocations. Blocks. */
    public void drain(NexusClient client) {
        List<PoolSpec> ready = new ArrayList<>(drained);
        fresh.stream().filter(PoolSpec::getDraining).forEach(ready::add);
        for (PoolSpec pool : ready) {
            Responses.await(client.updatePool(UpdatePoolRequest.newBuilder()
                    .setSpec(PoolSpec.newBuilder().setId(pool.getId()).setDraining(true))
                    .addFields("draining")
                    .build()));
        }
    }

    /** Returns the number of pools that are not in the cluster. */
    public int fresh() {
        return fresh.size();
    }

    public int unchanged() {
        return asked - fresh.size() - drained.size() - conflicts.size();
    }

    /** Returns the number of existing pools that this import drains. */
    public int drained() {
        return drained.size();
    }

    /** Returns one message for each conflict. */
    public List<String> conflicts() {
        return conflicts;
    }

    private static PoolSpec withoutDraining(PoolSpec pool) {
        return pool.toBuilder().clearDraining().build();
    }

    /** Returns whether every field that the file sets has the same value in the existing pool. */
    static boolean isAsAsked(PoolSpec asked, PoolSpec existing) {
        for (Map.Entry<FieldDescriptor, Object> field : asked.getAllFields().entrySet()) {
            boolean isLength = field.getKey().getName().equals("prefix_length")
                    && !existing.getCidr().contains(":");
            if (!isLength && !field.getValue().equals(existing.getField(field.getKey()))) {
                return false;
            }
        }
        return true;
    }
}
