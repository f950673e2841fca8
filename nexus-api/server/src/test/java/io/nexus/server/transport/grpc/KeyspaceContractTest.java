package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.GetKeyRequest;
import io.nexus.api.v1.GetKeyResponse;
import io.nexus.api.v1.KeyspaceServiceGrpc;
import io.nexus.api.v1.KeyspaceServiceGrpc.KeyspaceServiceBlockingStub;
import io.nexus.api.v1.ListKeysRequest;
import io.nexus.api.v1.ListKeysResponse;
import io.nexus.server.local.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The key space over a real connection. */
final class KeyspaceContractTest extends GrpcFixture {
    private KeyspaceServiceBlockingStub keys;

    @BeforeEach
    void createPools() {
        keys = KeyspaceServiceGrpc.newBlockingStub(channel);
        createPool("homes", "100.64.0.0/24");
        createPool("biz", "100.65.0.0/24");
    }

    @Test
    void keys_areFoundEveryWay() {
        String ip = allocate("olt/1:7", "homes").getIp();
        for (String key : List.of(
                "/nexus/allocations/by-pool/homes/" + ip,
                "/nexus/allocations/by-ip/" + ip,
                "/nexus/allocations/by-space/default/" + ip,
                "/nexus/allocations/by-subscriber/olt%2F1:7/homes/" + ip)) {
            GetKeyResponse found = get(key);
            assertThat(found.getFound()).as(key).isTrue();
            assertThat(found.getJson()).contains("\"subscriber_id\":\"olt/1:7\"");
            assertThat(found.getAsOfList()).isNotEmpty();
            assertThat(found.getAnsweredBy()).isEqualTo(LocalCluster.NODE);
        }
        assertThat(get("/nexus/pools/homes/config").getJson()).contains("100.64.0.0/24");
        assertThat(get("/nexus/pools/homes/bitmap").getJson()).contains("\"allocated\":1", "roaring-portable");
        assertThat(get("/nexus/hashring/state").getJson()).contains("\"segment_count\":" + LocalCluster.SEGMENTS);
        assertThat(get("/nexus/pools/none/config").getFound()).isFalse();
    }

    @Test
    void list_goesPageByPageThroughPools() {
        for (int i = 0; i < 7; i++) {
            allocate("s" + i, i % 2 == 0 ? "homes" : "biz");
        }
        List<String> all = new ArrayList<>();
        String token = "";
        do {
            ListKeysResponse page = keys.list(ListKeysRequest.newBuilder()
                    .setPrefix("/nexus/allocations/by-ip/")
                    .setPageSize(3)
                    .setPageToken(token)
                    .build());
            assertThat(page.getEntriesCount()).isLessThanOrEqualTo(3);
            page.getEntriesList().forEach(entry -> all.add(entry.getKey()));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        assertThat(all).hasSize(7).doesNotHaveDuplicates();
        assertThat(list(""))
                .containsExactly(
                        "/nexus/allocations",
                        "/nexus/devices",
                        "/nexus/groups",
                        "/nexus/hashring",
                        "/nexus/isps",
                        "/nexus/peers",
                        "/nexus/pools",
                        "/nexus/subscribers");
        assertThat(list("/nexus/pools")).containsExactly("/nexus/pools/biz", "/nexus/pools/homes");
        assertThat(list("/nexus/peers/" + LocalCluster.NODE)).hasSize(3);
    }

    @Test
    void list_badInput_namesTheField() {
        assertThat(catchThrowableOfType(StatusRuntimeException.class, () -> list("/etc"))
                        .getMessage())
                .contains("prefix");
        assertThat(catchThrowableOfType(StatusRuntimeException.class, () -> get("/nexus/pools/%zz"))
                        .getMessage())
                .contains("key");
    }

    private List<String> list(String prefix) {
        return keys.list(ListKeysRequest.newBuilder().setPrefix(prefix).build()).getEntriesList().stream()
                .map(entry -> entry.getKey())
                .toList();
    }

    private GetKeyResponse get(String key) {
        return keys.get(GetKeyRequest.newBuilder().setKey(key).build());
    }
}
