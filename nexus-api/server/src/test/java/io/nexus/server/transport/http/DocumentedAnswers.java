package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture.Answer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Holds answers to an OpenAPI document: status, media type, and the shape of the body, field by field. */
public final class DocumentedAnswers {
    private final JsonNode document;
    private final StrictSchemaValidator validator;
    private final Set<String> seen = new TreeSet<>();

    public DocumentedAnswers(JsonNode document) {
        this.document = document;
        this.validator = new StrictSchemaValidator(document);
    }

    /** Operations with status and media type of their answers, like {@code GET /health 200 text/plain}. */
    Set<String> seen() {
        return seen;
    }

    /** All that are documented and no errors. */
    Set<String> successes() {
        Set<String> all = new TreeSet<>();
        document.path("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .properties()
                        .forEach(operation -> operation
                                .getValue()
                                .path("responses")
                                .properties()
                                .forEach(response -> {
                                    if (response.getKey().startsWith("2")) {
                                        String what = operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey()
                                                + " " + response.getKey();
                                        all.addAll(forms(what, response.getValue()));
                                    }
                                })));
        return all;
    }

    /** One for each media type. */
    private static List<String> forms(String what, JsonNode response) {
        List<String> forms = new ArrayList<>();
        response.path("content").fieldNames().forEachRemaining(mediaType -> forms.add(what + " " + mediaType));
        return forms.isEmpty() ? List.of(what) : forms;
    }

    public void check(String method, String path, Answer answer) {
        String template = template(method, path.replaceFirst("\\?.*", ""));
        JsonNode operation = document.path("paths").path(template).path(method.toLowerCase(Locale.ROOT));
        String what = method + " " + template + " " + answer.status();
        JsonNode response = operation.path("responses").path(Integer.toString(answer.status()));
        assertThat(response.isMissingNode())
                .as("%s is documented: %s", what, answer.body())
                .isFalse();
        JsonNode content = response.path("content");
        if (content.isMissingNode()) {
            assertThat(answer.body()).as(what).isEmpty();
            seen.add(what);
            return;
        }
        boolean isBareError = answer.status() >= 400 && answer.body().isEmpty();
        if (isBareError) {
            return;
        }
        String mediaType = answer.header("Content-Type").replaceFirst(";.*", "");
        assertThat(content.has(mediaType))
                .as("%s is documented as %s", what, mediaType)
                .isTrue();
        seen.add(what + " " + mediaType);
        if (mediaType.equals("application/json")) {
            assertThat(validator.validate(content.path(mediaType).path("schema"), answer.json()))
                    .as("%s: %s", what, answer.body())
                    .isEmpty();
        }
    }

    /** The documented path that this one is of: literal parts before those in braces. */
    private String template(String method, String path) {
        List<String> fitting = new ArrayList<>();
        document.path("paths").properties().forEach(each -> {
            String pattern = each.getKey().replaceAll("\\{\\w+}", "[^/]+");
            if (path.matches(pattern) && each.getValue().has(method.toLowerCase(Locale.ROOT))) {
                fitting.add(each.getKey());
            }
        });
        assertThat(fitting).as("%s %s is documented", method, path).isNotEmpty();
        return fitting.stream()
                .min((a, b) -> Long.compare(braces(a), braces(b)))
                .orElseThrow();
    }

    private static long braces(String path) {
        return path.chars().filter(c -> c == '{').count();
    }
}
