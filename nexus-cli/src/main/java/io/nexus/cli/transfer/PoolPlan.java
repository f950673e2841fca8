package io.nexus.cli.transfer;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpdatePoolRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * What a file says of pools, compared with those of the cluster. A pool that the file has as draining is open while its
 * allocations are entered, because a draining one gives nothing new. One that is there and open conflicts: somebody may have
 * opened it again since, or an import ended in between.
 */
public final class PoolPlan {
    private final List<PoolSpec> fresh = new ArrayList<>();
    private final List<PoolSpec> drained = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private final int asked;

    /**
     * @param existing pools of the cluster, by id
     * @param drain also those that are there and open, where the file says so
     */
    public PoolPlan(Collection<PoolSpec> asked, Map<String, PoolSpec> existing, boolean drain) {
        this.asked = asked.size();
        for (PoolSpec pool : asked) {
            PoolSpec there = existing.get(pool.getId());
            if (there == null) {
                fresh.add(pool);
            } else if (!isAsAsked(withoutDraining(pool), there)) {
                conflicts.add("pool " + pool.getId() + " is there with other terms and stays as it is");
            } else if (pool.getDraining() && !there.getDraining() && drain) {
                drained.add(pool);
            } else if (pool.getDraining() && !there.getDraining()) {
                conflicts.add(
                        "pool " + pool.getId() + " drains in the file and is open here: somebody opened it since, or an"
                                + " import was interrupted. It stays open; to drain it: --drain");
            }
        }
    }

    /** Makes those that are not there. Blocks. */
    public void create(NexusClient client) {
        for (PoolSpec pool : fresh) {
            ReservationPlan.join(client.createPool(CreatePoolRequest.newBuilder()
                    .setSpec(withoutDraining(pool))
                    .build()));
        }
    }

    /** Last of all: nothing new can be entered afterwards. Blocks. */
    public void drain(NexusClient client) {
        List<PoolSpec> ready = new ArrayList<>(drained);
        fresh.stream().filter(PoolSpec::getDraining).forEach(ready::add);
        for (PoolSpec pool : ready) {
            ReservationPlan.join(client.updatePool(UpdatePoolRequest.newBuilder()
                    .setSpec(PoolSpec.newBuilder().setId(pool.getId()).setDraining(true))
                    .addFields("draining")
                    .build()));
        }
    }

    /** Not in the cluster. */
    public int fresh() {
        return fresh.size();
    }

    public int unchanged() {
        return asked - fresh.size() - drained.size() - conflicts.size();
    }

    /** There and open, until this import drains them. */
    public int drained() {
        return drained.size();
    }

    /** A line of text each. */
    public List<String> conflicts() {
        return conflicts;
    }

    private static PoolSpec withoutDraining(PoolSpec pool) {
        return pool.toBuilder().clearDraining().build();
    }

    /** True if everything that the file says of a pool is so already. */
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
