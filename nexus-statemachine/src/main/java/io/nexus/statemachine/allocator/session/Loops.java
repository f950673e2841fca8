package io.nexus.statemachine.allocator.session;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Plain loops over the short lists of a login or report, for which a stream costs more than the work itself. */
public final class Loops {
    private Loops() {}

    public static <T> boolean any(Iterable<T> items, Predicate<T> test) {
        for (T item : items) {
            if (test.test(item)) {
                return true;
            }
        }
        return false;
    }

    public static <T> boolean all(Iterable<T> items, Predicate<T> test) {
        return !any(items, test.negate());
    }

    public static <T> List<T> filter(List<T> items, Predicate<T> test) {
        List<T> found = new ArrayList<>(items.size());
        for (T item : items) {
            if (test.test(item)) {
                found.add(item);
            }
        }
        return found;
    }
}
