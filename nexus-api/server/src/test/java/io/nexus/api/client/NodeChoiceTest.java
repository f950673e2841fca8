package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.AllocateResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which node the client asks: by name, again when it is back, and a second one where the first is slow. */
final class NodeChoiceTest extends ClientFixture {
    @Test
    void name_isLookedUp_andAnUnknownOneSaysSo() {
        NexusClient client = keep(new NexusClient(List.of("localhost:" + one.port()), TIMEOUT));
        assertThat(outcome(client.allocate(WALTER)).value().getIp()).isEqualTo("one");
        assertThat(client.stats().nodes())
                .allMatch(node -> node.address().endsWith(":" + one.port())
                        && !node.address().startsWith("l"));

        NexusClient lost = keep(new NexusClient(List.of("nowhere.invalid:9000"), Duration.ofMillis(400)));
        assertThat(outcome(lost.allocate(WALTER)).toString()).contains("nowhere.invalid");
        assertThatThrownBy(() -> new NexusClient(List.of("no-port"), TIMEOUT))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("HOST:PORT");
    }

    @Test
    void deadNode_isAskedAgainWhenItIsBack() throws IOException {
        int port = closedPort();
        NexusClient client = keep(new NexusClient(List.of("127.0.0.1:" + port), TIMEOUT));
        CompletableFuture<AllocateResponse> early = client.allocate(WALTER);
        ScriptedNode late = keep(new ScriptedNode("late", port));
        assertThat(outcome(early).value().getIp()).isEqualTo("late");
        late.close();
    }

    @Test
    void secondLookups_stayWithinTheirShare() {
        NexusClient client = keep(new NexusClient(settings(one, two).withHedgeShare(0.05)));
        lookUpOften(client);
        assertThat(client.stats().calls().hedges()).isLessThanOrEqualTo(11);
    }

    @Test
    void slowLookup_isSentToASecondNode() {
        // A smaller share may be used up by a machine that is slow by itself.
        NexusClient client = keep(new NexusClient(settings(one, two).withHedgeShare(1)));
        lookUpOften(client);
        // One of them is asked first; only one may be silent at a time, or nobody answers.
        for (ScriptedNode silent : List.of(one, two)) {
            silent.always(ScriptedNode.SILENCE);
            for (int i = 0; i < 20 && client.stats().calls().hedgesWon() == 0; i++) {
                outcome(client.lookupBySubscriber("walter", ReadAt.LOCAL)).value();
            }
            silent.always(null);
        }
        assertThat(client.stats().calls().hedgesWon()).isPositive();
    }

    /** Often enough to know which lookup is a slow one. */
    private static void lookUpOften(NexusClient client) {
        for (int i = 0; i < 200; i++) {
            outcome(client.lookupBySubscriber("walter", ReadAt.LOCAL)).value();
        }
    }
}
