package io.nexus.server.transport.http.route;

import io.javalin.http.NotFoundResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Serves the status page at {@code GET /} and its assets under {@code /page/}. Each file is read from the class path
 * once and is the same on every node of a version. A file name must be a single word with an extension, so a request
 * cannot reach any other resource.
 */
public final class PageRoutes {
    public static final String FOLDER = "/io/nexus/server/http/page/";
    private static final String INDEX_FILE = "index.html";
    private static final Pattern ASSET_NAME = Pattern.compile("[a-z]{1,30}\\.(css|js|svg)");
    /** The files of the chart library, with their paths in its WebJar. */
    public static final Map<String, String> LIBRARY_FILES =
            Map.of("uplot.js", "dist/uPlot.iife.min.js", "uplot.css", "dist/uPlot.min.css");

    private static final Map<String, String> CONTENT_TYPES = Map.of(
            "html", "text/html;charset=utf-8",
            "css", "text/css;charset=utf-8",
            "js", "text/javascript;charset=utf-8",
            "svg", "image/svg+xml");
    /**
     * The page may load resources only from this node, and no other site may frame it, because it shows operator data.
     */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'";

    private final Map<String, PageFile> files = new ConcurrentHashMap<>();

    /**
     * A cached file.
     *
     * @param etag the ETag, which is weak because the same content is also sent compressed
     */
    private record PageFile(String type, String text, String etag) {}

    public void register(Routes routes) {
        routes.get("/", exchange -> sendFile(exchange, INDEX_FILE));
        routes.get("/page/{file}", exchange -> {
            Matcher name = ASSET_NAME.matcher(exchange.path("file"));
            if (!name.matches()) {
                throw new NotFoundResponse();
            }
            sendFile(exchange, name.group());
        });
    }

    private void sendFile(Exchange exchange, String name) {
        PageFile cached = files.get(name);
        PageFile file = cached == null ? read(name) : cached;
        if (file == null) {
            throw new NotFoundResponse();
        }
        files.put(name, file);
        exchange.header("ETag", file.etag);
        exchange.header("Cache-Control", "no-cache"); // revalidate: a restart may bring a new version
        exchange.header("Content-Security-Policy", CONTENT_SECURITY_POLICY);
        exchange.header("X-Content-Type-Options", "nosniff");
        exchange.header("Referrer-Policy", "no-referrer"); // the page's URLs contain subscriber ids
        if (exchange.requestHeaders("If-None-Match").stream().anyMatch(tags -> tags.contains(file.etag))) {
            exchange.empty(304);
        } else {
            exchange.text(200, file.type, file.text);
        }
    }

    private static String resource(String name) throws IOException {
        String inLibrary = LIBRARY_FILES.get(name);
        if (inLibrary == null) {
            return FOLDER + name;
        }
        try (InputStream in =
                PageRoutes.class.getResourceAsStream("/META-INF/maven/org.webjars.npm/uplot/pom.properties")) {
            Properties library = new Properties();
            library.load(Objects.requireNonNull(in, "The WebJar of uPlot is not on the class path."));
            return "/META-INF/resources/webjars/uplot/" + library.getProperty("version") + "/" + inLibrary;
        }
    }

    private static @Nullable PageFile read(String name) {
        try (InputStream in = PageRoutes.class.getResourceAsStream(resource(name))) {
            if (in == null) {
                return null;
            }
            byte[] bytes = in.readAllBytes();
            String extension = name.substring(name.indexOf('.') + 1);
            return new PageFile(
                    Objects.requireNonNull(CONTENT_TYPES.get(extension), extension),
                    new String(bytes, StandardCharsets.UTF_8),
                    "W/\"" + UUID.nameUUIDFromBytes(bytes) + '"');
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + name + " from the class path.", e);
        }
    }
}
