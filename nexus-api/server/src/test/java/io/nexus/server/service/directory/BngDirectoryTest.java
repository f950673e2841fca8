package io.nexus.server.service.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngPaths;
import io.nexus.statemachine.rows.BngRow;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BngDirectoryTest {
    private static final Bng FIRST = new Bng("bng-1", "192.0.2.1", "", "203.0.113.1");
    private static final Bng SECOND = new Bng("bng-1", "192.0.2.1", "", "203.0.113.2");

    private final BngDirectory directory = new BngDirectory();

    private void put(int instance, @Nullable Bng alias) {
        BngRow row = new BngRow(FIRST, alias, 1, 0, 0, 0, 0, new BngRow.Heard(0, 0, 0, 0), BngPaths.NONE);
        directory.apply(BngRow.key(instance, FIRST), row.encode());
    }

    @Test
    void indexes_followTheRowsOfAllPools() {
        put(1, null);
        put(2, null);
        put(2, SECOND);
        assertThat(directory.links()).containsExactlyInAnyOrder(new BngLink(FIRST, null), new BngLink(FIRST, SECOND));
        assertThat(directory.ofBng(FIRST)).containsOnlyKeys(1, 2);

        directory.apply(BngRow.key(1, FIRST), null);
        assertThat(directory.links()).containsExactly(new BngLink(FIRST, SECOND));
        assertThat(directory.ofBng(FIRST)).containsOnlyKeys(2);

        directory.forget(2);
        assertThat(directory.links()).isEmpty();
        assertThat(directory.ofBng(FIRST)).isEmpty();
    }
}
