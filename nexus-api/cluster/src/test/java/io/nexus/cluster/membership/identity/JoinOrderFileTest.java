package io.nexus.cluster.membership.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JoinOrderFileTest {
    @TempDir
    Path directory;

    @Test
    void order_isThereUntilItWasCarriedOut() {
        JoinInstructionFile file = new JoinInstructionFile(directory.resolve("data"));
        assertThat(file.read()).isEmpty();
        file.delete();
        JoinInstruction order = new JoinInstruction("n1:9000", "secret");
        file.write(new JoinInstruction("n0:9000", "older"));
        file.write(order);
        assertThat(new JoinInstructionFile(directory.resolve("data")).read()).contains(order);
        assertThat(order.toString()).doesNotContain("secret");
        file.delete();
        assertThat(file.read()).isEmpty();
    }
}
