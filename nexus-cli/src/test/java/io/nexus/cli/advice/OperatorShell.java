package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.util.JsonFormat;
import io.nexus.api.v1.Alert;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.cli.system.lab.Operator;
import io.nexus.cli.system.lab.Operator.Typed;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInfo;

/** Runs commands against one node as an operator would paste them, so a real shell splits them into words. */
public final class OperatorShell {
    private static final Pattern PRINTED_COMMAND = Pattern.compile("`(nexus [^`]+)`|(?m)(?:^ +|: +)(nexus .+)$");
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final Operator operator;
    private final String http;
    private final Set<String> followed = new HashSet<>();

    public OperatorShell(String grpc, String http) {
        this.operator = Operator.inThisJvm(Map.of("NEXUS_SERVER", grpc));
        this.http = http;
    }

    /** Reaches a secured node with a profile. Such a shell cannot {@link #post}. */
    OperatorShell(String grpc, Path profile) {
        this.operator = Operator.inThisJvm(Map.of("NEXUS_SERVER", grpc, "NEXUS_PROFILE", profile.toString()));
        this.http = "";
    }

    public Typed run(String command) throws IOException {
        List<String> words = new ArrayList<>(words(command));
        if (PrintedCommands.resolve(words).getCommandSpec().findOption("--timeout") != null) {
            words.add(words.contains("--") ? words.indexOf("--") : words.size(), "--timeout=30"); // for a busy machine
        }
        return operator.type(words.toArray(String[]::new));
    }

    public String ok(String command) throws IOException {
        Typed typed = run(command);
        assertThat(typed.exit()).as("%s: %s", command, typed.text()).isZero();
        return typed.text();
    }

    public String refused(String command) throws IOException {
        Typed typed = run(command);
        assertThat(typed.exit()).as("%s: %s", command, typed.text()).isNotZero();
        return typed.text();
    }

    /**
     * Runs the first command of a message that has this subcommand, and requires it to succeed.
     *
     * @param replacements each placeholder, followed by what an operator would type for it
     */
    public String follow(String message, String subcommand, String... replacements) throws IOException {
        return ok(take(message, subcommand, replacements));
    }

    /** Like {@link #follow}, but returns the command to a caller that must run it elsewhere, such as in its own process. */
    public String take(String message, String subcommand, String... replacements) throws IOException {
        String command = commandsIn(message).stream()
                .filter(each -> each.startsWith("nexus " + subcommand))
                .findFirst()
                .orElseThrow(() -> new AssertionError("No `nexus " + subcommand + "` in: " + message));
        for (int i = 0; i < replacements.length; i += 2) {
            assertThat(command).contains(replacements[i]);
            command = command.replace(replacements[i], replacements[i + 1]);
        }
        followed.add(PrintedCommands.subcommand(words(command)));
        return command;
    }

    /** Requires that the test has followed each command that its annotation names. */
    public void verifyFollowed(TestInfo test) {
        FollowsAdvice claims = test.getTestMethod().orElseThrow().getAnnotation(FollowsAdvice.class);
        if (claims != null) {
            assertThat(followed)
                    .containsAll(Stream.of(claims.value())
                            .map(key -> key.substring(key.indexOf(": ") + 2))
                            .toList());
        }
        followed.clear();
    }

    public static List<String> commandsIn(String text) {
        return PRINTED_COMMAND
                .matcher(text)
                .results()
                .map(found -> found.group(found.group(1) == null ? 2 : 1))
                .distinct()
                .toList();
    }

    public List<Alert> alerts() throws IOException {
        ListAlertsResponse.Builder response = ListAlertsResponse.newBuilder();
        JsonFormat.parser().merge(ok("nexus alerts -o json"), response);
        return response.getAlertsList();
    }

    /** Returns the commands of an alert, each between backticks, or the empty text if there is no such alert. */
    public String alert(String kind, String subject) throws IOException {
        return alerts().stream()
                .filter(alert ->
                        alert.getKind().equals(kind) && alert.getSubject().equals(subject))
                .map(alert -> "`" + String.join("` `", alert.getCommandsList()) + "`")
                .findFirst()
                .orElse("");
    }

    /** Calls a route below {@code /api/v1/}, and returns the body of the response. */
    public String post(String route, Map<String, ?> body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + http + "/api/v1/" + route))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(new ObjectMapper().writeValueAsString(body)))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private static List<String> words(String command) throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", "nexus() { printf '%s\\n' \"$@\"; }; " + command).start();
        return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }
}
