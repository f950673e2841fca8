package io.nexus.cli.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.command.NodeCommands;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes each field of {@link PoolSpec} through every way in which a pool enters or leaves a node. Many classes list a
 * pool's fields by hand, and one that forgets a field drops its value without an error. The fields come from the
 * protobuf descriptor, so this test covers a new field as soon as it is declared.
 */
final class PoolSpecFieldsTest {
    /** The fields that an update does not carry. */
    private static final Set<String> IMMUTABLE = Set.of(
            "id", // It selects the pool to update.
            "space", // The pool's addresses are known to be unique only within its address space.
            "prefix_length", // Stored allocations are numbered in prefixes of this length.
            "replicas"); // It decides which segment stores the pool.

    /** The fields that have another name in the JSON of {@code /api/v1}. */
    private static final Map<String, String> JSON_NAMES =
            Map.of("prefix_length", "prefix", "default_ttl_seconds", "ttl");

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static NexusClient client;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        client = new NexusClient(List.of(node.grpc()), Duration.ofSeconds(30));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    static List<PoolFieldSample> fields() throws IOException {
        List<PoolFieldSample> samples = new ArrayList<>();
        for (FieldDescriptor field : PoolSpec.getDescriptor().getFields()) {
            samples.add(PoolFieldSample.of(field));
        }
        return samples;
    }

    static List<PoolFieldSample> mutableFields() throws IOException {
        return fields().stream().filter(PoolSpecFieldsTest::isMutable).toList();
    }

    static List<PoolFieldSample> immutableFields() throws IOException {
        return fields().stream().filter(sample -> !isMutable(sample)).toList();
    }

    /** A request id applies to one pool, so a request for another pool id is a new request whatever its fingerprint. */
    static List<PoolFieldSample> fieldsOtherThanId() throws IOException {
        return fields().stream()
                .filter(sample -> sample.field().getNumber() != PoolSpec.ID_FIELD_NUMBER)
                .toList();
    }

    private static boolean isMutable(PoolFieldSample sample) {
        return !IMMUTABLE.contains(sample.field().getName());
    }

    @ParameterizedTest
    @MethodSource("fields")
    void create_storesTheField(PoolFieldSample field) {
        create(field.sample(), "");

        field.assertCarriedBy(stored(field.sample()));
    }

    @ParameterizedTest
    @MethodSource("mutableFields")
    void update_changesTheField(PoolFieldSample field) {
        create(field.base(), "");
        assertThat(field.valueIn(stored(field.base())))
                .as("the sample value must not be the default")
                .isNotEqualTo(field.valueIn(field.sample()));

        update(field.sample(), field.field().getName());

        field.assertCarriedBy(stored(field.sample()));
    }

    @ParameterizedTest
    @MethodSource("immutableFields")
    void update_refusesAnImmutableField(PoolFieldSample field) {
        create(field.sample(), "");

        assertThatThrownBy(() -> update(field.sample(), field.field().getName()))
                .hasMessageContaining("cannot be changed");
    }

    @ParameterizedTest
    @MethodSource("fields")
    void updateOfAnotherField_keepsTheField(PoolFieldSample field) {
        create(field.sample(), "");
        PoolSpec change = PoolSpec.newBuilder()
                .setId(field.sample().getId())
                .setHoldSeconds(1)
                .setOfferSeconds(1)
                .build();

        update(change, field.field().getName().equals("hold_seconds") ? "offer_seconds" : "hold_seconds");

        field.assertCarriedBy(stored(field.sample()));
    }

    @ParameterizedTest
    @MethodSource("fields")
    void httpPost_storesAndReturnsTheField(PoolFieldSample field) throws Exception {
        ObjectNode body = json(field.sample());

        JsonNode response = send("POST", "/api/v1/pools", body);

        field.assertCarriedBy(stored(field.sample()));
        String name = jsonName(field.field());
        assertThat(response.path(name)).as(name).hasToString(body.get(name).toString());
    }

    @ParameterizedTest
    @MethodSource("mutableFields")
    void httpPatch_changesTheField(PoolFieldSample field) throws Exception {
        create(field.base(), "");

        send(
                "PATCH",
                "/api/v1/pools/" + field.base().getId(),
                json(field.sample()).retain(jsonName(field.field())));

        field.assertCarriedBy(stored(field.sample()));
    }

    /** If the request fingerprint omitted the field, the node would answer the second request as a retry. */
    @ParameterizedTest
    @MethodSource("fieldsOtherThanId")
    void fingerprint_coversTheField(PoolFieldSample field) {
        String requestId = "create-" + field.field().getName();
        create(field.base(), requestId);

        assertThatThrownBy(() -> create(field.sample(), requestId), "%s is not in the fingerprint", field)
                .satisfies(thrown ->
                        assertThat(Failure.of(thrown.getCause(), true).reason()).isEqualTo("REQUEST_ID_REUSED"));
    }

    @ParameterizedTest
    @MethodSource("fields")
    void exportAndImportOfJsonLines_restoreTheField(PoolFieldSample field) {
        exportAndImport(field, "jsonl");
    }

    @ParameterizedTest
    @MethodSource("fields")
    void exportAndImportOfCsv_restoreTheField(PoolFieldSample field) {
        exportAndImport(field, "csv");
    }

    private static void exportAndImport(PoolFieldSample field, String format) {
        NodeCommands nexus = NodeCommands.of(node.grpc());
        String id = field.sample().getId();
        Path file = dir.resolve(id + "." + format);
        create(field.sample(), "");

        nexus.ok("export --pools-only --pool " + id + " --format " + format + " --to", file);
        client.deletePool(id).join();
        nexus.ok("import --apply", file);

        field.assertCarriedBy(stored(field.sample()));
    }

    private static void create(PoolSpec spec, String requestId) {
        client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(spec)
                        .setRequestId(requestId)
                        .build())
                .join();
    }

    private static void update(PoolSpec spec, String field) {
        client.updatePool(UpdatePoolRequest.newBuilder()
                        .setSpec(spec)
                        .addFields(field)
                        .build())
                .join();
    }

    private static PoolSpec stored(PoolSpec pool) {
        return client.getPool(pool.getId()).join().getSpec();
    }

    private static JsonNode send(String method, String path, JsonNode body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.http() + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.toString()))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        return JSON.readTree(response.body());
    }

    /** Writes the JSON of a pool from the descriptor, so that it does not depend on the mappers under test. */
    private static ObjectNode json(PoolSpec pool) {
        ObjectNode json = JSON.createObjectNode();
        pool.getAllFields().forEach((field, value) -> json.set(jsonName(field), json(field, value)));
        return json;
    }

    private static JsonNode json(FieldDescriptor field, Object value) {
        if (field.isMapField()) {
            ObjectNode map = JSON.createObjectNode();
            for (Object element : (List<?>) value) {
                MapEntry<?, ?> entry = (MapEntry<?, ?>) element;
                map.put(entry.getKey().toString(), entry.getValue().toString());
            }
            return map;
        }
        if (value instanceof EnumValueDescriptor constant) {
            // HTTP omits the prefix that an enum's constants share: HOLD_POLICY_STRICT is "strict".
            String prefix = constant.getType().getValues().get(0).getName().replace("UNSPECIFIED", "");
            return JSON.valueToTree(
                    constant.getName().substring(prefix.length()).toLowerCase(Locale.ROOT));
        }
        return JSON.valueToTree(value);
    }

    private static String jsonName(FieldDescriptor field) {
        return JSON_NAMES.getOrDefault(field.getName(), field.getName());
    }
}
