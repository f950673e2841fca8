package io.nexus.server.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads of the key space from the local store, with the position and staleness of the data. Thread-safe and
 * non-blocking, because the reads run on an executor. Futures fail with {@link ProblemException}.
 */
public final class Keyspace {
    private static final int DEFAULT_PAGE_SIZE = 100;
    private static final int MAX_PAGE_SIZE = 1_000;
    private static final int MAX_TOKEN_LENGTH = 1_024;

    private final Map<String, Subtree> subtrees = new TreeMap<>();
    private final ReplicaFreshness replicaFreshness;
    private final Executor executor;

    /**
     * @param subtrees the subtrees, whose names must differ
     * @param executor runs the blocking reads, and throws a {@link ProblemException} when it is overloaded
     */
    public Keyspace(List<Subtree> subtrees, ReplicaFreshness replicaFreshness, Executor executor) {
        for (Subtree subtree : subtrees) {
            if (this.subtrees.put(subtree.name(), subtree) != null) {
                throw new IllegalArgumentException("Two subtrees have the name " + subtree.name() + ".");
            }
        }
        this.replicaFreshness = replicaFreshness;
        this.executor = executor;
    }

    /**
     * The result of reading one key.
     *
     * @param key the canonical form of the key
     * @param json the value, or null if this node has no such key
     */
    public record Found(String key, @Nullable JsonNode json, List<ReadPosition> asOf, String answeredBy) {}

    /**
     * One page of the children of a path.
     *
     * @param next the token of the next page, or "" after the last page
     */
    public record Listing(List<Entry> entries, String next, List<ReadPosition> asOf, String answeredBy) {}

    /** One child. {@code json} is null for a directory and for a value that is too long for a listing. */
    public record Entry(
            String key, boolean directory, @Nullable JsonNode json) {}

    public CompletableFuture<Found> get(String key, Scope scope) {
        return readAsync(() -> {
            List<String> path = KeyPath.parse("key", key).elements();
            Subtree subtree = path.isEmpty() ? null : subtree(path.get(0), scope);
            Freshness freshness = captureFreshness(subtree);
            Subtree.Value value =
                    subtree == null ? new Subtree.Value(null, Set.of()) : subtree.get(path.subList(1, path.size()));
            return new Found(
                    new KeyPath(path).toString(),
                    value.json(),
                    freshness.of(value.segments()),
                    replicaFreshness.selfId());
        });
    }

    /**
     * Lists the direct children of a path.
     *
     * @param prefix the path, or "" for the root
     * @param size the page size, or 0 for {@value #DEFAULT_PAGE_SIZE}
     * @param token the token from the previous page, or "" for the first page
     */
    public CompletableFuture<Listing> list(String prefix, int size, String token, Scope scope) {
        return readAsync(() -> {
            if (size < 0 || size > MAX_PAGE_SIZE) {
                throw Problem.field("page_size", "The page size %d is not between 1 and %d.", size, MAX_PAGE_SIZE)
                        .exception();
            }
            if (token.length() > MAX_TOKEN_LENGTH) {
                throw Problem.field("page_token", "The value is not a page token.")
                        .exception();
            }
            List<String> path = KeyPath.parse("prefix", prefix).elements();
            Freshness freshness = captureFreshness(path.isEmpty() ? null : subtrees.get(path.get(0)));
            Subtree.Page page = page(path, token, size == 0 ? DEFAULT_PAGE_SIZE : size, scope);
            List<Entry> entries = new ArrayList<>();
            for (Subtree.Child child : page.children()) {
                List<String> childPath = new ArrayList<>(path);
                childPath.add(child.name());
                entries.add(new Entry(new KeyPath(childPath).toString(), child.directory(), child.json()));
            }
            String next = page.next();
            return new Listing(
                    entries, next == null ? "" : next, freshness.of(page.segments()), replicaFreshness.selfId());
        });
    }

    /** Captures positions and staleness. Call it before reading, so that the data is at least this fresh. */
    private Freshness captureFreshness(@Nullable Subtree subtree) {
        return new Freshness(replicaFreshness.positions(), subtree == null ? null : subtree.asOf());
    }

    /** The freshness of each segment and, if the subtree is stored outside the segments, of the subtree. */
    private record Freshness(
            Map<Integer, ReadPosition> segments, @Nullable ReadPosition subtree) {
        List<ReadPosition> of(Set<Integer> segmentsRead) {
            List<ReadPosition> positions = new ArrayList<>(ReplicaFreshness.select(segments, segmentsRead));
            if (subtree != null) {
                positions.add(subtree);
            }
            return positions;
        }
    }

    private @Nullable Subtree subtree(String name, Scope scope) {
        Subtree subtree = subtrees.get(name);
        return subtree == null || scope.isUnlimited() ? subtree : subtree.within(scope);
    }

    private Subtree.Page page(List<String> path, String token, int size, Scope scope) {
        if (path.isEmpty()) {
            return new Subtree.Page(
                    subtrees.keySet().stream().map(Subtree.Child::directory).toList(), null, Set.of());
        }
        Subtree subtree = subtree(path.get(0), scope);
        if (subtree == null) {
            throw Problem.field("prefix", "The path %s does not exist.", new KeyPath(path))
                    .exception();
        }
        return subtree.list(path.subList(1, path.size()), token, size);
    }

    private <T> CompletableFuture<T> readAsync(Supplier<T> read) {
        try {
            return CompletableFuture.supplyAsync(read, executor);
        } catch (ProblemException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
