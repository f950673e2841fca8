package io.nexus.server.watch.keyspace;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.mapping.CatalogueJson;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.IspEntryCodec;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The subtrees {@code /nexus/groups/{id}} and {@code /nexus/isps/{id}}, read from the local replica of the catalogue.
 */
public final class CatalogueSubtrees {
    private static final String GROUPS = "groups";
    public static final String ISPS = "isps";

    /** The names of the subtrees. */
    public static final List<String> NAMES = List.of(GROUPS, ISPS);

    /** The kinds of meta segment rows that the subtrees show. */
    public static final List<Integer> KINDS = List.of(CatalogueKeys.GROUP, CatalogueKeys.ISP);

    private CatalogueSubtrees() {}

    public static List<Subtree> of(CatalogueDirectory directory) {
        return List.of(
                new Entries<>(
                        GROUPS,
                        directory::group,
                        directory::groups,
                        GroupEntry::id,
                        CatalogueJson::group,
                        Scope::allowsGroup),
                new Entries<>(
                        ISPS,
                        directory::isp,
                        directory::isps,
                        isp -> isp.spec().id(),
                        CatalogueJson::isp,
                        (scope, isp) -> scope.allowsIsp(isp.spec().id())));
    }

    /** A key and its value. */
    public record KeyValue(KeyPath key, JsonNode json) {}

    /** Converts the row of an ISP to its key and value. */
    public static KeyValue isp(byte[] value) {
        IspEntry isp = IspEntryCodec.decode(ByteBuffer.wrap(value));
        return new KeyValue(KeyPath.of(ISPS, isp.spec().id()), CatalogueJson.isp(isp));
    }

    /** Finds an entry by id, or returns null. */
    private interface Finder<E> {
        @Nullable
        E find(String id);
    }

    private record Entries<E>(
            String name,
            Finder<E> finder,
            Supplier<List<E>> all,
            Function<E, String> id,
            Function<E, ? extends JsonNode> json,
            BiPredicate<Scope, E> isInScope)
            implements Subtree {
        @Override
        public Subtree within(Scope scope) {
            return new Entries<>(
                    name,
                    entryId -> Optional.ofNullable(finder.find(entryId))
                            .filter(entry -> isInScope.test(scope, entry))
                            .orElse(null),
                    () -> all.get().stream()
                            .filter(entry -> isInScope.test(scope, entry))
                            .toList(),
                    id,
                    json,
                    isInScope);
        }

        @Override
        public Value get(List<String> path) {
            E found = path.size() == 1 ? finder.find(path.get(0)) : null;
            return new Value(found == null ? null : json.apply(found), Set.of(META_SEGMENT));
        }

        @Override
        public Page list(List<String> path, String after, int max) {
            if (!path.isEmpty()) {
                return new Page(List.of(), null, Set.of(META_SEGMENT));
            }
            TreeMap<String, E> byId = new TreeMap<>();
            all.get().forEach(entry -> byId.put(id.apply(entry), entry));
            List<Child> children = new ArrayList<>();
            for (E entry : byId.tailMap(after, false).values()) {
                if (children.size() == max) {
                    return new Page(children, children.get(max - 1).name(), Set.of(META_SEGMENT));
                }
                children.add(Child.leaf(id.apply(entry), json.apply(entry)));
            }
            return new Page(children, null, Set.of(META_SEGMENT));
        }
    }
}
