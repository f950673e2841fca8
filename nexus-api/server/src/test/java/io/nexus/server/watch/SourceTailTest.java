package io.nexus.server.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.IntNode;
import io.nexus.server.watch.WatchCursor.ResyncRequiredException;
import io.nexus.server.watch.keyspace.ChangeSource;
import io.nexus.server.watch.keyspace.Subtree;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SourceTailTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Elsewhere source = new Elsewhere();
    private final SubtreeWatchCursor tail = new SubtreeWatchCursor(source, source, List.of(List.of()), nanos::get);

    @Test
    void whatIsNotHereInTime_mayBeLost() throws ResyncRequiredException {
        tail.resume("elsewhere");
        assertThat(tail.isPositioned()).isFalse();
        nanos.addAndGet(Duration.ofSeconds(4).toNanos());
        assertThat(tail.isPositioned()).isFalse();
        nanos.addAndGet(Duration.ofSeconds(2).toNanos());
        assertThatThrownBy(tail::isPositioned)
                .isInstanceOfSatisfying(
                        ResyncRequiredException.class,
                        fallen -> assertThat(fallen.resyncCause()).isEqualTo(WatchEvent.Cause.NODE_BEHIND));
    }

    @Test
    void whatIsLacking_isReadPageByPage_andThenTheTailGoesOn() throws ResyncRequiredException {
        tail.resume("elsewhere");
        assertThat(tail.isPositioned()).isFalse();
        source.isBehind = false;
        tail.wake();
        assertThat(tail.isPositioned()).isTrue();
        assertThat(tail.changes(9)).isEmpty();
        Scan scan = Objects.requireNonNull(tail.scan());
        assertThat(tail.lag()).isPositive();
        assertThat(Objects.requireNonNull(scan.next()).last()).isFalse();
        assertThat(tail.changes(9)).extracting(WatchChange::key).containsExactly("/nexus/things/a");
        assertThat(tail.changes(9)).isEmpty();
        scan.next();
        assertThat(tail.changes(9)).extracting(WatchChange::key).containsExactly("/nexus/things/b");
        assertThat(tail.scan()).isNull();
        assertThat(source.closed).isTrue();
    }

    /** Lacks a while, then knows what differs: one page with one key, and one change after that. */
    private static final class Elsewhere implements Subtree, ChangeSource, ChangeSource.DifferenceReader {
        private boolean isBehind = true;
        private boolean told;
        private boolean closed;

        private static Changes one(String key, String next) {
            return new Changes(List.of(new KeyChange(List.of(key), IntNode.valueOf(1), null)), next);
        }

        @Override
        public ReadResult read(String after, int max) {
            return switch (after) {
                case "here" -> one("b", "end");
                case "end" -> new Changes(List.of(), "end");
                default -> isBehind ? new Behind() : new Differs(this);
            };
        }

        @Override
        public Changes next() {
            Changes page = told ? new Changes(List.of(), "here") : one("a", "between");
            told = true;
            return page;
        }

        @Override
        public void close() {
            closed = true;
        }

        @Override
        public String name() {
            return "things";
        }

        @Override
        public Value get(List<String> path) {
            return new Value(null, Set.of());
        }

        @Override
        public Page list(List<String> path, String after, int max) {
            return new Page(List.of(), null, Set.of());
        }

        @Override
        public String position() {
            return "here";
        }

        @Override
        public void addWakeCallback(Runnable wake) {}

        @Override
        public void removeWakeCallback(Runnable wake) {}
    }
}
