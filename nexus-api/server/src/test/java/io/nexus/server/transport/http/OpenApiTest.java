package io.nexus.server.transport.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.HandlerType;
import io.nexus.cluster.error.StatusTable;
import io.nexus.server.access.AccessRules;
import io.nexus.server.access.Permission;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.transport.http.json.OpenApiDocument;
import io.nexus.statemachine.model.Reason;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.ParseOptions;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks that the OpenAPI document is valid and describes exactly the routes of the server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OpenApiTest {
    private static final Set<String> STATUS_PAGE_ROUTES = Set.of("GET /", "GET /page/{file}");
    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{(\\w+)}");
    private static final Pattern REASON = Pattern.compile("\\b[A-Z][A-Z_]{4,}\\b");

    private final HttpFixture nexus = new HttpFixture();
    private final JsonNode document = nexus.get("/openapi.json").json();

    @AfterAll
    void close() {
        nexus.close();
    }

    @Test
    void sourceAndServedDocument_areValidOpenApi() throws IOException {
        for (String text : List.of(source(), document.toString())) {
            SwaggerParseResult result = new OpenAPIV3Parser().readContents(text, null, new ParseOptions());
            assertThat(result.getMessages()).isEmpty();
            assertThat(result.getOpenAPI().getOpenapi()).isEqualTo("3.1.0");
        }
    }

    @Test
    void servedDocument_hasTheVersionOfTheNode() {
        assertThat(document.at("/info/version").asText()).isEqualTo("1.2.3");
    }

    @Test
    void documentedRoutes_matchRegisteredRoutes() {
        // A Jetty handler serves the watch stream, so Javalin does not list it. OpenApiAnswersTest calls it.
        List<String> registered = new ArrayList<>(List.of("GET " + WatchStream.PATH));
        nexus.server.endpoints().stream()
                .filter(endpoint -> endpoint.method.isHttpMethod() && !endpoint.method.equals(HandlerType.HEAD))
                .map(endpoint -> endpoint.method.name() + " " + endpoint.path)
                .filter(route -> !STATUS_PAGE_ROUTES.contains(route))
                .forEach(registered::add);
        assertThat(operations().keySet()).containsExactlyInAnyOrderElementsOf(registered);
    }

    @Test
    void operations_haveUniqueIdsAndDescribedResponses() {
        assertThat(operations().values())
                .extracting(operation -> operation.required("operationId").asText())
                .doesNotHaveDuplicates();
        operations().forEach((route, operation) -> {
            assertThat(operation.path("summary").asText()).as(route).isNotEmpty();
            assertThat(operation.path("responses").properties())
                    .as(route)
                    .isNotEmpty()
                    .allSatisfy(response -> {
                        assertThat(response.getKey()).matches("[2-5][0-9][0-9]");
                        assertThat(response.getValue().path("description").asText())
                                .isNotEmpty();
                    });
        });
    }

    @Test
    void parameters_areUniqueAndMatchThePathTemplate() {
        operations().forEach((route, operation) -> {
            List<String> all = new ArrayList<>();
            List<String> inPath = new ArrayList<>();
            for (JsonNode parameter : operation.path("parameters")) {
                String location = parameter.required("in").asText();
                String name = parameter.required("name").asText();
                all.add(location + " " + name);
                if (location.equals("path")) {
                    inPath.add(name);
                }
            }
            assertThat(all).as(route).doesNotHaveDuplicates();
            assertThat(PATH_PARAMETER.matcher(route).results().map(match -> match.group(1)))
                    .as(route)
                    .containsExactlyInAnyOrderElementsOf(inPath);
        });
    }

    @Test
    void errorReasons_areListedUnderTheirHttpStatus() {
        operations().forEach((route, operation) -> {
            for (Map.Entry<String, JsonNode> response :
                    operation.path("responses").properties()) {
                int status = Integer.parseInt(response.getKey());
                if (status >= 400) {
                    assertThat(REASON.matcher(response.getValue()
                                            .path("description")
                                            .asText())
                                    .results())
                            .as("%s %d", route, status)
                            .allSatisfy(reason -> assertThat(StatusTable.row(Reason.valueOf(reason.group()))
                                            .http())
                                    .isEqualTo(status));
                }
            }
        });
    }

    @Test
    void operationsThatNeedACredential_documentTheRefusals() {
        operations().forEach((route, operation) -> {
            boolean isPublic = AccessRules.of(route).permission() == Permission.PUBLIC;
            assertThat(operation.has("security")).as(route).isEqualTo(isPublic);
            for (String status : List.of("401", "403", "429")) {
                assertThat(operation.path("responses").has(status))
                        .as("%s %s", route, status)
                        .isEqualTo(!isPublic);
            }
        });
    }

    @Test
    void references_resolveAndCoverEveryComponent() throws IOException {
        assertThat(document.findValuesAsText("$ref"))
                .allSatisfy(reference -> assertThat(
                                document.at(reference.substring(1)).isObject())
                        .as(reference)
                        .isTrue());
        var components = new OpenAPIV3Parser()
                .readContents(source(), null, new ParseOptions())
                .getOpenAPI()
                .getComponents();
        List<String> references = new ArrayList<>();
        components.getSchemas().keySet().forEach(name -> references.add("/schemas/" + name + "'"));
        components.getParameters().keySet().forEach(name -> references.add("/parameters/" + name + "'"));
        components.getResponses().keySet().forEach(name -> references.add("/responses/" + name + "'"));
        String source = source();
        assertThat(references).allMatch(source::contains, "is referenced");
    }

    /** The parser accepts these mistakes in an OpenAPI 3.1 schema. */
    @Test
    void schemas_useKnownTypesAndDeclareTheirRequiredFields() {
        checkSchemas(document.required("paths"));
        checkSchemas(document.requiredAt("/components/schemas"));
    }

    private static void checkSchemas(JsonNode node) {
        if (node.path("type").isTextual()) {
            String type = node.path("type").asText();
            assertThat(type).isIn("object", "array", "string", "integer", "number", "boolean");
            assertThat(node.has("items")).as("items of %s", node).isEqualTo(type.equals("array"));
            assertThat(node.path("required"))
                    .allMatch(name -> node.path("properties").has(name.asText()));
        }
        node.forEach(OpenApiTest::checkSchemas);
    }

    /** Returns the operations by method and path, such as {@code GET /health}. */
    private Map<String, JsonNode> operations() {
        Map<String, JsonNode> operations = new TreeMap<>();
        for (Map.Entry<String, JsonNode> path : document.required("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                operations.put(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue());
            }
        }
        return operations;
    }

    private static String source() throws IOException {
        try (InputStream in = OpenApiDocument.class.getResourceAsStream(OpenApiDocument.RESOURCE)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
        }
    }
}
