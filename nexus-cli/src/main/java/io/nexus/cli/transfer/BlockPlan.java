package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.BindBlockRequest;
import io.nexus.api.v1.Block;
import io.nexus.api.v1.ListBlocksRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.Plurals;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.BlockLayout;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Compares the {@linkplain BlockLayout blocks} in a file with the cluster, and binds the missing ones.
 *
 * <p>A block is only a routing hint, so no failure here stops an import or counts as a conflict. The cluster's bindings always
 * win. The file may be older than what the BNGs announce, so a new binding pauses the pool's blocks, as a restore does.
 */
final class BlockPlan {
    private static final int REASONS_SHOWN_MAX = 20;

    private final NexusClient client;
    private final List<Block> requested;
    private final List<BindBlockRequest> missing = new ArrayList<>();
    private final List<String> reasons = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger bound = new AtomicInteger();
    private int unchanged;

    BlockPlan(NexusClient client, List<Block> requested) {
        this.client = client;
        this.requested = requested.stream().distinct().toList();
    }

    /**
     * Finds the blocks to bind. Waits for the cluster.
     *
     * @param existing the cluster's pools by id
     * @param created the pools that the import creates
     */
    void compare(Map<String, PoolSpec> existing, List<PoolSpec> created) {
        Map<String, PoolSpec> pools = new HashMap<>(existing);
        created.forEach(pool -> pools.put(pool.getId(), pool));
        requested.stream()
                .collect(Collectors.groupingBy(Block::getPoolId, LinkedHashMap::new, Collectors.toList()))
                .forEach((id, blocks) -> {
                    PoolSpec pool = pools.get(id);
                    BlockLayout layout = pool == null ? null : BlockLayout.of(TargetPool.validate(pool));
                    if (layout == null) {
                        reasons.add("Pool " + id + (pool == null ? " does not exist." : " has no block length."));
                        return;
                    }
                    try {
                        compare(blocks, layout, existing.containsKey(id) ? blocksInUse(id) : Map.of());
                    } catch (NexusClientException | CommandException failure) {
                        reasons.add("The blocks of pool " + id + " could not be read: " + failure.getMessage());
                    }
                });
    }

    /** Returns the gateway id for each prefix, which is empty if the block was released in the last hour. */
    private Map<String, String> blocksInUse(String poolId) {
        ListBlocksRequest request = ListBlocksRequest.newBuilder()
                .setPoolId(poolId)
                .setConsistency(ReadAt.OWNER.consistency())
                .build();
        return BlockPages.readAll(client, request).getBlocksList().stream()
                .collect(Collectors.toMap(Block::getPrefix, Block::getGatewayId));
    }

    private void compare(List<Block> blocks, BlockLayout layout, Map<String, String> inUse) {
        Map<String, Long> claims =
                blocks.stream().collect(Collectors.groupingBy(Block::getPrefix, Collectors.counting()));
        for (Block block : blocks) {
            String name = "Block " + block.getPrefix() + " of pool " + block.getPoolId();
            Prefix prefix = AddressText.parsePrefix(block.getPrefix()).get();
            OptionalLong unit = layout.block(prefix);
            String gateway = inUse.get(block.getPrefix());
            if (block.getGatewayId().equals(gateway)) {
                unchanged++;
            } else if (gateway != null) {
                reasons.add(name
                        + (gateway.isEmpty()
                                ? " was released less than an hour ago."
                                : " is bound to " + gateway + "."));
            } else if (unit.isEmpty() || !layout.stays(unit.getAsLong())) {
                reasons.add(name + " is not a /" + layout.length() + " inside the pool.");
            } else if (claims.getOrDefault(block.getPrefix(), 0L) > 1) {
                reasons.add(name + " has several BNGs in the file.");
            } else {
                missing.add(BindBlockRequest.newBuilder()
                        .setPoolId(block.getPoolId())
                        .setPrefix(block.getPrefix())
                        .setGatewayId(block.getGatewayId())
                        .setPause(true)
                        .build());
            }
        }
    }

    /** Binds the missing blocks, and gives up at the first failure that is not about one block. Waits for the cluster. */
    void apply(int maxInFlight) {
        RequestWindow window = new RequestWindow(maxInFlight);
        try {
            for (BindBlockRequest request : missing) {
                window.submit(
                        () -> client.blocks().bind(request).thenRun(bound::incrementAndGet),
                        refusal -> reasons.add(String.valueOf(refusal.getMessage())));
            }
            window.drain();
        } catch (NexusClientException failure) {
            reasons.add(0, String.valueOf(failure.getMessage()));
        }
    }

    /** Returns the lines for the report; none for a file without blocks. */
    List<String> notes(boolean isApplied) {
        if (requested.isEmpty()) {
            return List.of();
        }
        int added = isApplied ? bound.get() : missing.size();
        int skipped = requested.size() - added - unchanged;
        List<String> notes = new ArrayList<>();
        notes.add("Blocks: " + added + (isApplied ? " bound, " : " to bind, ") + unchanged + " unchanged, " + skipped
                + " skipped." + (added == 0 ? "" : " A pool with a new binding publishes no block for an hour."));
        if (skipped > 0) {
            notes.add("Warning: the import skips " + Plurals.count(skipped, "block") + ", but none of their addresses."
                    + " Check that the BNGs announce only what `nexus block list` shows.");
            List.copyOf(reasons).stream()
                    .distinct()
                    .limit(REASONS_SHOWN_MAX)
                    .forEach(reason -> notes.add("  " + reason));
        }
        return notes;
    }
}
