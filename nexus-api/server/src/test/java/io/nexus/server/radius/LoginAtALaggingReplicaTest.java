package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.error.Problem;
import io.nexus.server.config.InterimInterval;
import io.nexus.server.config.NetmaskMeaning;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.pool.IspService;
import io.nexus.statemachine.model.Reason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests logins whose ISP or named pool the node's catalogue does not show yet. */
@Timeout(60)
class LoginAtALaggingReplicaTest {
    private static final Map<String, String> NAMED_POOL = Map.of("reply:Framed-Pool", "homes");

    private final RadiusNode node = new RadiusNode();
    private final LocalCluster cluster = node.cluster;
    private final CompletableFuture<Map<Integer, Long>> barrier = cluster.lookups.holdBarriers();
    private final CompletableFuture<Void> timer = new CompletableFuture<>();
    private final RadiusAccess access = node.access((delayMillis, task) -> {
        var unused = timer.thenRun(task);
    });

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void userOfANewIsp_getsAnAddress() throws Exception {
        var reply = login("ann@new.example", Map.of(), true);

        createIsp();
        barrier.complete(Map.of());

        assertThat(reply.get()).containsKey("Framed-IP-Address");
    }

    @Test
    void userOfANewNamedPool_getsAnAddress() throws Exception {
        var reply = login("ann", NAMED_POOL, true);

        node.createPool("homes", "10.1.0.0/29", 3_600);
        barrier.complete(Map.of());

        assertThat(reply.get()).containsKey("Framed-IP-Address");
    }

    @Test
    void unmanagedUser_isAcceptedAfterTheCatchUp() throws Exception {
        barrier.complete(Map.of());

        assertThat(login("ann@other.example", NAMED_POOL, true).get()).isEmpty();
    }

    @Test
    void unmanagedUser_isAcceptedWithoutALeader_butARefusalNeedsOne() throws Exception {
        barrier.completeExceptionally(
                Problem.of(Reason.OWNER_UNREACHABLE, "no leader").exception());

        assertThat(login("ann@other.example", Map.of(), true).get()).isEmpty();
        assertThatThrownBy(login("ann@other.example", Map.of(), false)::get).hasMessageContaining("no leader");
    }

    @Test
    void unmanagedUser_isAcceptedIfTheLeaderStaysSilent() throws Exception {
        var reply = login("ann@other.example", Map.of(), true);

        timer.complete(null);

        assertThat(reply.get()).isEmpty();
    }

    @Test
    void replicaThatStaysBehindItsLeader_acceptsNobodyWithoutAnAddress() {
        barrier.completeExceptionally(Problem.of(Reason.STALE_READ, "behind").exception());

        assertThatThrownBy(login("ann@new.example", Map.of(), true)::get).hasMessageContaining("behind");
    }

    @Test
    void otherLogins_doNotWaitForTheCatalogue() throws Exception {
        createIsp();

        assertThat(login("admin", Map.of(), true).get()).isEmpty();
        assertThat(login("ann@new.example", Map.of(), true).get()).containsKey("Framed-IP-Address");
        assertThat(login("bob", NAMED_POOL, true).get()).containsKey("Framed-IP-Address");
    }

    private void createIsp() {
        node.createPool("homes", "10.1.0.0/29", 3_600);
        var isp = new IspService.Request("new", "", "new.example", List.of("homes"), List.of(), Map.of(), "", "");
        cluster.catalogue
                .isps()
                .put(isp, null, Idempotency.NONE, LocalCluster.deadline().withForce(true)) // skips the barrier
                .join();
    }

    private CompletableFuture<Map<String, List<String>>> login(
            String user, Map<String, String> reply, boolean acceptsUnmanaged) {
        Map<String, List<String>> attributes = new HashMap<>(Map.of("User-Name", List.of(user)));
        reply.forEach((name, value) -> attributes.put(name, List.of(value)));
        LoginOptions options = new LoginOptions(
                List.of(), "", acceptsUnmanaged, true, null, null, InterimInterval.AUTO, NetmaskMeaning.AUTO, false);
        return access.accept(new RadiusPacket(attributes, "", "bng-1", 0), options, LocalCluster.deadline());
    }
}
