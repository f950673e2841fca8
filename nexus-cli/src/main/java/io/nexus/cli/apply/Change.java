package io.nexus.cli.apply;

import com.google.protobuf.Message;
import io.nexus.api.client.NexusClient;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The creation, update or removal of one object.
 *
 * @param write sends the change, and returns the object as the cluster has stored it, or the response to a removal
 */
record Change(
        Subject subject,
        Action action,
        List<Difference> differences,
        Definition source,
        Function<NexusClient, CompletableFuture<? extends Message>> write) {

    /** What a change does. Only reservations are removed. */
    enum Action {
        REMOVE("-"),
        CREATE("+"),
        UPDATE("~");

        final String mark;

        Action(String mark) {
            this.mark = mark;
        }
    }

    /** Names an object. The id of a reservation is its address, and only a reservation has a pool id. */
    record Subject(ObjectKind kind, String id, String poolId) {
        static Subject of(ObjectKind kind, String id) {
            return new Subject(kind, id, "");
        }

        static Subject of(ReservedRow reservation) {
            Prefix prefix = reservation.unit().prefix();
            return new Subject(
                    ObjectKind.RESERVATION,
                    prefix.isAddress() ? prefix.address() : prefix.toString(),
                    reservation.unit().poolId());
        }

        String text() {
            return kind.noun + " " + id + (poolId.isEmpty() ? "" : " in " + poolId);
        }
    }

    /**
     * The old and new value of a field, as {@link FieldValues} gives them. Null stands for an absent object or map entry.
     *
     * @param key the key within a map field; empty for other fields
     */
    record Difference(
            String field,
            String key,
            @Nullable Object before,
            @Nullable Object after) {
        String name() {
            return key.isEmpty() ? field : field + "." + key;
        }

        /** Compares two results of {@link ObjectKind#values}. Each entry of a map is compared by itself. */
        static List<Difference> between(Map<String, Object> before, Map<String, Object> after) {
            List<Difference> all = new ArrayList<>();
            after.forEach((field, value) -> {
                if (value instanceof Map<?, ?> entries) {
                    Map<?, ?> oldEntries = (Map<?, ?>) before.getOrDefault(field, Map.of());
                    Set<Object> keys = new TreeSet<>(entries.keySet());
                    keys.addAll(oldEntries.keySet());
                    keys.forEach(key ->
                            all.add(new Difference(field, key.toString(), oldEntries.get(key), entries.get(key))));
                } else {
                    all.add(new Difference(field, "", before.get(field), value));
                }
            });
            all.removeIf(difference -> Objects.equals(difference.before, difference.after));
            return all;
        }
    }
}
