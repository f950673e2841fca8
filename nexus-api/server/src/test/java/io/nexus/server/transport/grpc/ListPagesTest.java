package io.nexus.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListPoolsResponse;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.LocalCluster;
import io.nexus.server.service.bng.BngStatus.State;
import io.nexus.server.transport.ResponseMemory;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads lists of pools, pool groups, ISPs and BNGs that are longer than the Java client's page. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ListPagesTest {
    private static final int COUNT = 260;
    private static final List<String> NUMBERS =
            IntStream.range(100, 100 + COUNT).mapToObj(Integer::toString).toList();

    private final HttpFixture http = new HttpFixture();
    private GrpcServer server;
    private NexusClient client;

    @BeforeAll
    void start() throws IOException {
        LocalCluster cluster = http.cluster;
        server = LoopbackGrpc.serve(
                cluster,
                new PoolEndpoint(cluster.pools, cluster.lookupService),
                new GroupEndpoint(cluster.catalogue.groups(), cluster.pools),
                new IspEndpoint(cluster.catalogue.isps()),
                new OneBngOnEachPage());
        server.reportServing(() -> true);
        client = new NexusClient(List.of("127.0.0.1:" + server.port()), Duration.ofSeconds(30));
        for (String number : NUMBERS) {
            http.pool("pools" + number, "2001:db8:" + number + "::/48", "\"prefix\":56");
            http.post("/api/v1/groups", "{\"id\":\"groups%s\",\"pools\":[\"pools%s\"]}".formatted(number, number));
            http.send("PUT", "/api/v1/isps/isps" + number, "{}");
        }
    }

    @AfterAll
    void close() {
        client.close();
        server.close();
        http.close();
    }

    private static List<String> idsOf(String list) {
        return NUMBERS.stream().map(list::concat).toList();
    }

    @Test
    void client_joinsAllPages() {
        ListPoolsResponse pools = client.listPools("").join();

        assertThat(pools.getPoolsList().stream().map(pool -> pool.getSpec().getId()))
                .isEqualTo(idsOf("pools"));
        assertThat(pools.getNextPageToken()).isEmpty();
        assertThat(pools.getAsOfList())
                .extracting(AsOf::getSegment)
                .isNotEmpty()
                .doesNotHaveDuplicates();
        assertThat(client.catalogue().listGroups().join().getGroupsCount()).isEqualTo(COUNT);
        assertThat(client.catalogue().listIsps().join().getIspsCount()).isEqualTo(COUNT);
    }

    @Test
    void client_putsTheSilentBngsOfAllPagesFirst() {
        assertThat(client.listBngs(ListBngsRequest.getDefaultInstance()).join().getBngsList())
                .extracting(BngStatus::getState)
                .isEqualTo(Stream.of(State.values()).map(State::name).toList());
    }

    /** Has one BNG in each state, with the silent one last. */
    private static final class OneBngOnEachPage extends BngServiceGrpc.BngServiceImplBase {
        @Override
        public void listBngs(ListBngsRequest request, StreamObserver<ListBngsResponse> observer) {
            List<State> states = List.of(State.values());
            int state = request.getPageToken().isEmpty() ? states.size() - 1 : Integer.parseInt(request.getPageToken());
            ListBngsResponse.Builder page =
                    ListBngsResponse.newBuilder().setNextPageToken(state == 0 ? "" : Integer.toString(state - 1));
            page.addBngsBuilder().setState(states.get(state).name());
            observer.onNext(page.build());
            observer.onCompleted();
        }
    }

    @Test
    void client_returnsOnlyThePageThatTheRequestNames() {
        ListPoolsResponse page = client.listPools(
                        ListPoolsRequest.newBuilder().setPageSize(2).build())
                .join();

        assertThat(page.getPoolsCount()).isEqualTo(2);
        assertThat(page.getNextPageToken()).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pools", "groups", "isps"})
    void pages_haveEachEntryOnce_andARequestWithoutASizeGetsAll(String list) {
        String path = "/api/v1/" + list;
        JsonNode first = http.get(path + "?page_size=130").json();
        JsonNode second = http.get(path + "?page_size=130&page_token="
                        + first.get("next_page_token").asText())
                .json();

        List<String> ids = new ArrayList<>();
        List.of(first, second)
                .forEach(page ->
                        page.get(list).forEach(entry -> ids.add(entry.get("id").asText())));
        assertThat(ids).isEqualTo(idsOf(list));
        assertThat(second.has("next_page_token")).isFalse();
        assertThat(http.get(path).json().get(list)).hasSize(COUNT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"page_size=1001", "page_size=-1", "page_token=pools100"})
    void invalidPage_isRefused(String query) {
        assertThat(http.get("/api/v1/pools?" + query).status()).isEqualTo(400);
    }

    @Test
    void httpResponseThatWasRead_returnsItsShareOfTheBudget() {
        for (int bytes = 0; bytes < 1.1 * ResponseMemory.BYTES_MAX; ) {
            HttpFixture.Answer answer = http.get("/api/v1/pools");
            assertThat(answer.status()).isEqualTo(200);
            bytes += answer.body().length();
        }
    }
}
