package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.NexusCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends requests to one node. A request is a line of text: {@code nexus ARGUMENTS}, {@code METHOD PATH [BODY]}, or
 * {@code RPC NAME BODY} for the {@link ListingCalls}.
 */
final class Caller {
    /** In an HTTP request, this word stands for the table token that the caller has received last. */
    static final String LATEST_TABLE_TOKEN = "LATEST_TABLE_TOKEN";

    private static final Pattern TABLE_TOKEN = Pattern.compile("\"table_token\": ?\"([^\"]+)\"");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final NodePorts ports;
    private String tableToken = "";

    /**
     * @param status the HTTP status, the gRPC status code or the exit code
     * @param headers the names of the {@code X-Nexus-*} headers, in lower case
     */
    record Reply(int status, List<String> headers, String body, String errorOutput) {}

    Caller(NodePorts ports) {
        this.ports = ports;
    }

    NodePorts ports() {
        return ports;
    }

    Reply send(String request) throws IOException, InterruptedException {
        if (request.startsWith("nexus ")) {
            return run(words(request));
        }
        if (request.startsWith("RPC ")) {
            String[] parts = request.split(" ", 3);
            return ListingCalls.send(ports.grpc(), parts[1], parts[2], TIMEOUT);
        }
        Reply reply = exchange(request.replace(LATEST_TABLE_TOKEN, tableToken));
        Matcher token = TABLE_TOKEN.matcher(reply.body());
        if (token.find()) {
            tableToken = token.group(1);
        }
        return reply;
    }

    /** Sends a request that must succeed, and returns the body. */
    String require(String request) throws IOException, InterruptedException {
        return succeeded(request, send(request));
    }

    /** Waits for every leader, because a ready node may still be replaying the log of a single-replica pool. */
    void awaitLeaders() {
        await().atMost(TIMEOUT.multipliedBy(2))
                .until(() -> send("GET /lookup?subscriber_id=nobody&owner=true").status() == 200);
    }

    /** Ends the wait of the restored pools for accounting reports. */
    void resumeAllPools() {
        assertThat(requireCommand("nexus pool resume --all --complete --accept-risk"))
                .startsWith("resumed ");
    }

    /** Runs a command that must succeed. The operands, such as paths, may contain spaces. */
    String requireCommand(String command, Object... operands) {
        return succeeded(command, command(command, operands));
    }

    Reply command(String command, Object... operands) {
        List<String> arguments = words(command);
        for (Object operand : operands) {
            arguments.add(operand.toString());
        }
        return run(arguments);
    }

    /** Runs a command that contacts no node and must succeed. */
    static void requireOffline(List<String> arguments) {
        succeeded(arguments.toString(), execute(arguments));
    }

    private static String succeeded(String request, Reply reply) {
        if (reply.status() != 0 && reply.status() / 100 != 2) {
            throw new AssertionError(request + " failed: " + reply);
        }
        return reply.body();
    }

    private static List<String> words(String command) {
        return new ArrayList<>(List.of(command.substring("nexus ".length()).split(" ")));
    }

    private Reply run(List<String> arguments) {
        arguments.addAll(List.of("--server", ports.grpc()));
        if (!arguments.contains("--timeout")) {
            arguments.addAll(List.of("--timeout", Long.toString(TIMEOUT.toSeconds())));
        }
        return execute(arguments);
    }

    private static Reply execute(List<String> arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = NexusCommand.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.toArray(String[]::new));
        return new Reply(exitCode, List.of(), out.toString(), err.toString());
    }

    private Reply exchange(String request) throws IOException, InterruptedException {
        String[] parts = request.split(" ", 3);
        HttpRequest.BodyPublisher body =
                parts.length == 3 ? HttpRequest.BodyPublishers.ofString(parts[2]) : HttpRequest.BodyPublishers.noBody();
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(URI.create("http://" + ports.http() + parts[1]))
                        .method(parts[0], body)
                        .header("Accept", "*/*")
                        .timeout(TIMEOUT)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        List<String> headers = response.headers().map().keySet().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name -> name.startsWith("x-nexus-"))
                .sorted()
                .toList();
        return new Reply(response.statusCode(), headers, response.body(), "");
    }
}
