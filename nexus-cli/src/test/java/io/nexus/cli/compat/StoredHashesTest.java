package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.rows.SyncRow;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The node that receives a BNG's call computes these hashes, and the segment stores them, so the command logs cannot pin them.
 * If two releases disagreed, a BNG that calls both during an upgrade would look like two BNGs, or like two processes.
 * The expected values are those of release 191875cd.
 */
class StoredHashesTest {
    @Test
    void tenantAndProcess_haveTheReleasedHashes(@TempDir Path data) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.single(data)) {
            node.caller().require("nexus pool create homes --cidr 100.64.0.0/28");
            StorePoolDirectory pools = node.internals().pools();

            assertThat(List.of(
                            tenant(pools, Credential.Limits.NONE),
                            tenant(
                                    pools,
                                    new Credential.Limits(List.of("homes"), List.of(), List.of(), Grants.NONE, "")),
                            tenant(
                                    pools,
                                    new Credential.Limits(
                                            List.of("shops", "homes"),
                                            List.of("lab"),
                                            List.of("acme"),
                                            Grants.NONE,
                                            ""))))
                    .containsExactly(0L, 2833451253613759049L, 1700317764928391431L);
            assertThat(List.of(storedProcess(node, "5f0c9e1b"), storedProcess(node, "Zürich-1")))
                    .containsExactly(5269663896502617719L, 5375572710485843170L);
        }
    }

    private static long tenant(StorePoolDirectory pools, Credential.Limits limits) {
        return Scope.of(limits, pools, pools.catalogueDirectory()).tenant();
    }

    private static long storedProcess(EmbeddedNode node, String processId) throws Exception {
        node.caller().require("POST /sync {\"gateway_id\":\"bng-1\",\"process_id\":\"" + processId + "\"}");
        int segment = node.internals().pools().byId("homes").segment();
        return SyncRow.decode(node.internals().row(segment, new SyncRow.Key("bng-1", 0).ofRow()))
                .caller()
                .process();
    }
}
