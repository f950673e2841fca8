package io.nexus.api.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.api.service.read.ReplicaFreshness;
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
    public static final int PAGE_DEFAULT = 100;
    public static final int PAGE_MAX = 1_000;
    private static final int TOKEN_MAX = 1_024;

    private final Map<String, Subtree> subtrees = new TreeMap<>();
    private final ReplicaFreshness ages;
    private final Executor executor;

    /**
     * Creates the key space.
     *
     * @param subtrees the subtrees, whose names must differ
     * @param executor runs the blocking reads, and throws a {@link ProblemException} when it is overloaded
     */
    public Keyspace(List<Subtree> subtrees, ReplicaFreshness ages, Executor executor) {
        for (Subtree subtree : subtrees) {
            if (this.subtrees.put(subtree.name(), subtree) != null) {
                throw new IllegalArgumentException("Two subtrees have the name " + subtree.name() + ".");
            }
        }
        this.ages = ages;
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

    public CompletableFuture<Found> get(String key) {
        return reading(() -> {
            List<String> path = KeyPath.parse("key", key).elements();
            Subtree subtree = path.isEmpty() ? null : subtrees.get(path.get(0));
            Read read = read(subtree);
            Subtree.Value value =
                    subtree == null ? new Subtree.Value(null, Set.of()) : subtree.get(path.subList(1, path.size()));
            return new Found(new KeyPath(path).toString(), value.json(), read.of(value.segments()), ages.selfId());
        });
    }

    /**
     * Lists the direct children of a path.
     *
     * @param prefix the path, or "" for the root
     * @param size the page size, or 0 for {@value #PAGE_DEFAULT}
     * @param token the token from the previous page, or "" for the first page
     */
    public CompletableFuture<Listing> list(String prefix, int size, String token) {
        return reading(() -> {
            if (size < 0 || size > PAGE_MAX) {
                throw Problem.field("page_size", "The page size %d is not between 1 and %d.", size, PAGE_MAX)
                        .exception();
            }
            if (token.length() > TOKEN_MAX) {
                throw Problem.field("page_token", "The value is not a page token.")
                        .exception();
            }
            List<String> path = KeyPath.parse("prefix", prefix).elements();
            Read read = read(path.isEmpty() ? null : subtrees.get(path.get(0)));
            Subtree.Page page = page(path, token, size == 0 ? PAGE_DEFAULT : size);
            List<Entry> entries = new ArrayList<>();
            for (Subtree.Child child : page.children()) {
                List<String> below = new ArrayList<>(path);
                below.add(child.name());
                entries.add(new Entry(new KeyPath(below).toString(), child.directory(), child.json()));
            }
            String next = page.next();
            return new Listing(entries, next == null ? "" : next, read.of(page.segments()), ages.selfId());
        });
    }

    /** Captures positions and staleness. Call it before reading, so that the data is at least this fresh. */
    private Read read(@Nullable Subtree subtree) {
        return new Read(ages.now(), subtree == null ? null : subtree.asOf());
    }

    /** The freshness of each segment and, if the subtree is stored outside the segments, of the subtree. */
    private record Read(
            Map<Integer, ReadPosition> segments, @Nullable ReadPosition besides) {
        List<ReadPosition> of(Set<Integer> picked) {
            List<ReadPosition> rows = new ArrayList<>(ReplicaFreshness.pick(segments, picked));
            if (besides != null) {
                rows.add(besides);
            }
            return rows;
        }
    }

    private Subtree.Page page(List<String> path, String token, int size) {
        if (path.isEmpty()) {
            return new Subtree.Page(
                    subtrees.keySet().stream().map(Subtree.Child::directory).toList(), null, Set.of());
        }
        Subtree subtree = subtrees.get(path.get(0));
        if (subtree == null) {
            throw Problem.field("prefix", "The path %s does not exist.", new KeyPath(path))
                    .exception();
        }
        return subtree.list(path.subList(1, path.size()), token, size);
    }

    private <T> CompletableFuture<T> reading(Supplier<T> read) {
        try {
            return CompletableFuture.supplyAsync(read, executor);
        } catch (ProblemException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
