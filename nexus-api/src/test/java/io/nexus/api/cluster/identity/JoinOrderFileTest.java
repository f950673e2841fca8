package io.nexus.api.cluster.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JoinOrderFileTest {
    @TempDir
    Path directory;

    @Test
    void order_isThereUntilItWasCarriedOut() {
        JoinOrderFile file = new JoinOrderFile(directory.resolve("data"));
        assertThat(file.read()).isEmpty();
        file.delete();
        JoinOrder order = new JoinOrder("n1:9000", "secret");
        file.write(new JoinOrder("n0:9000", "older"));
        file.write(order);
        assertThat(new JoinOrderFile(directory.resolve("data")).read()).contains(order);
        assertThat(order.toString()).doesNotContain("secret");
        file.delete();
        assertThat(file.read()).isEmpty();
    }
}
