package io.nexus.server.service.read;

import io.nexus.cluster.error.Problem;
import java.util.List;
import java.util.function.Function;

/**
 * Selects one page of a list that is sorted by id. A page token is the last id of the previous page, so it is valid on any node,
 * and an entry that exists throughout appears exactly once.
 *
 * @param after empty for the first page
 */
public record IdPage(int size, String after) {

    public static final IdPage ALL = new IdPage(Integer.MAX_VALUE, "");

    private static final int SIZE_MAX = 1_000;
    private static final String TOKEN_PREFIX = "after.";

    /**
     * Validates the fields of a request, or throws a {@code ProblemException}.
     *
     * @param pageSize 0 for all remaining entries
     */
    public static IdPage of(long pageSize, String pageToken) {
        if (!pageToken.isEmpty() && !pageToken.startsWith(TOKEN_PREFIX)) {
            throw Problem.field("page_token", "The value is not a page token. Pass the token of the previous page.")
                    .exception();
        }
        return new IdPage(sizeOf(pageSize), pageToken.isEmpty() ? "" : pageToken.substring(TOKEN_PREFIX.length()));
    }

    /** Returns the most entries of a page for a request's {@code page_size}, in which 0 means all. */
    public static int sizeOf(long pageSize) {
        if (pageSize < 0 || pageSize > SIZE_MAX) {
            throw Problem.field("page_size", "%d is not between 1 and %d.", pageSize, SIZE_MAX)
                    .exception();
        }
        return pageSize == 0 ? Integer.MAX_VALUE : (int) pageSize;
    }

    /** The entries of a page. {@code next} is the token of the next page, and is empty on the last one. */
    public record Selected<T>(List<T> entries, String next) {}

    public <T> Selected<T> select(List<T> sorted, Function<T, String> id) {
        List<T> rest = sorted.stream()
                .dropWhile(entry -> id.apply(entry).compareTo(after) <= 0)
                .limit(size + 1L)
                .toList();
        return rest.size() <= size
                ? new Selected<>(rest, "")
                : new Selected<>(rest.subList(0, size), TOKEN_PREFIX + id.apply(rest.get(size - 1)));
    }
}
