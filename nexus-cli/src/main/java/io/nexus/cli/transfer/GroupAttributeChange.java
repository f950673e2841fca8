package io.nexus.cli.transfer;

import io.nexus.api.client.NexusClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Changes the RADIUS attribute of all pools of a group. They must agree on it, so the group keeps only its first pool meanwhile.
 * Every method blocks.
 *
 * @param updates one for each pool, in the group's order; they change nothing but the attribute
 */
record GroupAttributeChange(String id, List<PoolUpdate> updates) {
    /** Returns a change for each group of several pools that all get another attribute. */
    static List<GroupAttributeChange> neededBy(List<PoolUpdate> planned, NexusClient client) {
        Map<String, PoolUpdate> byPool = planned.stream()
                .filter(update -> update.fields().contains("radius_attribute"))
                .collect(Collectors.toMap(update -> update.to().getId(), GroupAttributeChange::attributeOnly));
        if (byPool.isEmpty()) {
            return List.of();
        }
        return new ImportPoolReader(client)
                .groups().entrySet().stream()
                        .filter(group ->
                                group.getValue().size() > 1 && byPool.keySet().containsAll(group.getValue()))
                        .map(group -> new GroupAttributeChange(
                                group.getKey(),
                                group.getValue().stream().map(byPool::get).toList()))
                        .toList();
    }

    private static PoolUpdate attributeOnly(PoolUpdate update) {
        return new PoolUpdate(
                update.from(),
                update.from().toBuilder()
                        .setRadiusAttribute(update.to().getRadiusAttribute())
                        .build());
    }

    /** If an update fails, this method tries to restore the attributes and the group before it throws. */
    void apply(NexusClient client) {
        List<String> pools = updates.stream().map(update -> update.to().getId()).toList();
        GroupChange restore = new GroupChange(id, pools.subList(0, 1), pools);
        new GroupChange(id, pools, restore.before()).apply(client);
        List<PoolUpdate> undo = new ArrayList<>();
        try {
            for (PoolUpdate update : updates) {
                update.apply(client);
                undo.add(new PoolUpdate(update.to(), update.from()));
            }
        } catch (RuntimeException failure) {
            try {
                undo.forEach(update -> update.apply(client));
                restore.apply(client);
            } catch (RuntimeException undoFailure) {
                failure.addSuppressed(undoFailure);
            }
            throw failure;
        }
        restore.apply(client);
    }
}
