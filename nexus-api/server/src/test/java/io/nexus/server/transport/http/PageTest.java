package io.nexus.server.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.local.HttpFixture;
import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.server.transport.http.route.PageRoutes;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The page for operators: served as it should be, whole, and in step with the API. */
final class PageTest {
    private static final Pattern REFERENCE = Pattern.compile("(?:from \"\\./|(?:href|src)=\"page/)([^\"]+)\"");
    /** What the scripts ask the node for: a path, with expressions in it, and perhaps a query. */
    private static final Pattern ASKED = Pattern.compile(
            "\\b(?:get|getIfExists|read|request|poll|openEventStream)\\(\\s*[\"`]((?:\\$\\{[^}]*}|[^\"`$])+)");

    private static final Pattern PARAMETER = Pattern.compile("[?&]([a-z_]+)=");

    private final HttpFixture http = new HttpFixture();

    @AfterEach
    void close() {
        http.close();
    }

    private static Map<String, String> files() throws IOException, URISyntaxException {
        Path folder = Path.of(Objects.requireNonNull(PageRoutes.class.getResource(PageRoutes.FOLDER + "index.html"))
                        .toURI())
                .getParent();
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(folder)) {
            for (Path file : all.toList()) {
                files.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        return files;
    }

    @Test
    void page_isServed_andMayLoadNothingFromElsewhere() {
        Answer page = http.get("/");
        assertThat(page.status()).isEqualTo(200);
        assertThat(page.header("Content-Type")).isEqualTo("text/html;charset=utf-8");
        assertThat(page.header("Content-Security-Policy")).startsWith("default-src 'self';");
        assertThat(page.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(page.body()).startsWith("<!doctype html>");
        assertThat(http.get("/page/main.js").header("Content-Type")).isEqualTo("text/javascript;charset=utf-8");
        assertThat(http.get("/page/style.css").header("Content-Type")).isEqualTo("text/css;charset=utf-8");
        assertThat(http.get("/page/icon.svg").header("Content-Type")).isEqualTo("image/svg+xml");
        assertThat(http.send("HEAD", "/", null).status()).isEqualTo(200);
        assertThat(http.post("/", "{}").status()).isEqualTo(405);
    }

    @Test
    void file_thatTheBrowserHas_isNotSentAgain() {
        String tag = http.get("/page/main.js").header("ETag");
        assertThat(tag).isNotEmpty();
        Answer again = http.get("/page/main.js", "If-None-Match", "\"other\", " + tag);
        assertThat(again.status()).isEqualTo(304);
        assertThat(again.body()).isEmpty();
        assertThat(http.get("/page/style.css", "If-None-Match", tag).status()).isEqualTo(200);
    }

    @Test
    void file_isCompressed_forWhoTakesIt() {
        assertThat(http.rawGet("/page/style.css")).containsIgnoringCase("Content-Encoding: gzip");
    }

    @Test
    void nothingElse_canBeNamed() {
        for (String path : Set.of(
                "/page/",
                "/page/none.js",
                "/page/index.html",
                "/page/..%2Findex.html",
                "/page/..%2FHttpServer.class",
                "/page/%2Fetc%2Fpasswd",
                "/page/main.js%00.css",
                "/page/..",
                "/page/x/main.js",
                "/index.html",
                "/favicon.ico")) {
            String answer = http.rawGet(path);
            assertThat(answer).as(path).matches("(?s)HTTP/1.1 4(00|04) .*");
            assertThat(answer).as(path).endsWith("\r\n\r\n"); // without a body, like everywhere
        }
        assertThat(http.get("/page/none.js", "Accept", "application/json").text("reason"))
                .isEqualTo("NO_SUCH_ROUTE");
    }

    @Test
    void files_leadToEachOther_andNowhereElse() throws IOException, URISyntaxException {
        Map<String, String> files = files();
        Set<String> referenced = new TreeSet<>(Set.of("index.html"));
        files.forEach((name, text) -> {
            REFERENCE.matcher(text).results().map(found -> found.group(1)).forEach(referenced::add);
            assertThat(text.replace("http://www.w3.org/2000/svg", ""))
                    .as(name)
                    .doesNotContain("http:", "https:", "url(", "@import");
        });
        for (String library : PageRoutes.LIBRARY_FILES.keySet()) {
            assertThat(referenced.remove(library)).as(library).isTrue();
            assertThat(http.get("/page/" + library).body()).containsIgnoringCase("uplot");
        }
        assertThat(referenced).isEqualTo(files.keySet());
        referenced.remove("index.html");
        for (String name : referenced) {
            assertThat(http.get("/page/" + name).body()).as(name).isEqualTo(files.get(name));
        }
    }

    /** Subscribers are free text. Everything goes in as text, so there is no way for it to become markup. */
    @Test
    void scripts_neverReadTextAsMarkup() throws IOException, URISyntaxException {
        files().forEach(
                        (name, text) -> assertThat(text)
                                .as(name)
                                .doesNotContainPattern(
                                        "innerHTML|outerHTML|insertAdjacentHTML|createContextualFragment|DOMParser|srcdoc|setHTML"
                                                + "|document\\.write|\\beval\\b|new Function|javascript:|<script>|<style| style=| on\\w+="));
    }

    @Test
    void everyPath_thatTheScriptsAskFor_isInTheApi() throws IOException, URISyntaxException {
        JsonNode paths = http.get("/openapi.json").json().path("paths");
        Set<String> asked = files().values().stream()
                .flatMap(text -> ASKED.matcher(text).results())
                .map((MatchResult found) -> found.group(1).replaceAll("\\$\\{[^}]*}", "x"))
                .filter(path -> path.contains("/")) // get(…) is a method of maps too
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(asked).hasSizeGreaterThan(9).contains("cluster/status", "api/v1/pools", "api/v1/explain?ip=xx");
        for (String each : asked) {
            String path = "/" + each.replaceFirst("\\?.*", "");
            JsonNode operation = paths.properties().stream()
                    .filter(known -> path.matches(known.getKey().replaceAll("\\{\\w+}", "[^/]+")))
                    .map(known -> known.getValue().path("get"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(each + " is not in the API"));
            Set<String> parameters = new TreeSet<>();
            operation
                    .path("parameters")
                    .forEach(parameter -> parameters.add(parameter.path("name").asText()));
            assertThat(PARAMETER.matcher(each).results().map(found -> found.group(1)))
                    .as(each)
                    .isSubsetOf(parameters);
        }
    }
}
