package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.server.local.HttpFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends the request of each {@code http} block in the manual. The response must have the block's status and fields, and may
 * have more fields.
 */
class ManualExamplesHttpTest {
    private static final Pattern BLOCK = Pattern.compile("```http\n(.*?)\n```", Pattern.DOTALL);
    private static final Pattern EXAMPLE = Pattern.compile(
            "(?<method>[A-Z]+) (?<path>\\S+)\n(?<headers>(?:[\\w-]+: [^\n]*\n)*)(?:(?<body>\\{.*?)\n)?"
                    + "\n(?<status>\\d{3})\n(?<response>.*)",
            Pattern.DOTALL);

    static List<String> examples() throws IOException {
        List<String> examples = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("../../docs"))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList()) {
                BLOCK.matcher(Files.readString(page)).results().forEach(block -> examples.add(block.group(1)));
            }
        }
        return examples;
    }

    @ParameterizedTest
    @MethodSource("examples")
    void example_getsItsResponse(String text) throws IOException {
        Matcher example = EXAMPLE.matcher(text);
        assertThat(example.matches())
                .as("a request, an empty line, a status and a body")
                .isTrue();
        String[] headers = example.group("headers")
                .lines()
                .flatMap(line -> Stream.of(line.split(": ", 2)))
                .toArray(String[]::new);
        try (HttpFixture http = new HttpFixture()) {
            http.pool("homes", "10.0.0.0/24", "\"ttl\":3600");
            http.allocate("ann", "homes");

            HttpFixture.Answer answer =
                    http.send(example.group("method"), example.group("path"), example.group("body"), headers);

            assertThat(answer.status()).as(answer.body()).isEqualTo(Integer.parseInt(example.group("status")));
            assertThat(contains(answer.json(), new ObjectMapper().readTree(example.group("response"))))
                    .as(answer.body())
                    .isTrue();
        }
    }

    private static boolean contains(JsonNode actual, JsonNode shown) {
        if (shown.isObject()) {
            return shown.properties().stream()
                    .allMatch(field -> contains(actual.path(field.getKey()), field.getValue()));
        }
        if (shown.isArray()) {
            return actual.size() == shown.size()
                    && IntStream.range(0, shown.size()).allMatch(i -> contains(actual.path(i), shown.get(i)));
        }
        return actual.equals(shown);
    }
}
