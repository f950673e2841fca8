package io.nexus.cli.demo;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Calls the HTTP API of a demo node. Any unexpected status ends the demo. Thread-safe; each call blocks. */
final class DemoHttp {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String address;

    DemoHttp(String address) {
        this.address = address;
    }

    /**
     * Sends a request that must succeed, and returns the response.
     *
     * @param path the path below /api/v1/
     */
    JsonNode send(String method, String path, Map<String, ?> body) {
        HttpResponse<String> response = exchange(method, path, body);
        if (response.statusCode() / 100 != 2) {
            throw unexpected(response);
        }
        try {
            return JSON.readTree(response.body());
        } catch (JsonProcessingException e) {
            throw unexpected(response);
        }
    }

    /** Posts a request that the node must refuse with the status. */
    void postRefused(int status, String path, Map<String, ?> body) {
        HttpResponse<String> response = exchange("POST", path, body);
        if (response.statusCode() != status) {
            throw unexpected(response);
        }
    }

    /** Repeats a request while the node reports an election, which follows the restart of a node. */
    private HttpResponse<String> exchange(String method, String path, Map<String, ?> body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path))
                .timeout(TIMEOUT)
                .header("Accept", "application/json")
                .header("Content-Type", "application/json")
                .method(
                        method,
                        HttpRequest.BodyPublishers.ofString(
                                body.isEmpty() ? "" : JSON.valueToTree(body).toString()))
                .build();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            while (true) {
                HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
                boolean isRetryable = response.statusCode() == 503 || response.statusCode() == 504;
                if (!isRetryable || System.nanoTime() - deadline > 0) {
                    return response;
                }
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        } catch (IOException e) {
            throw new CommandException(ExitCode.UNAVAILABLE, method + " " + request.uri() + " failed: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(ExitCode.FAILED, "The demo was interrupted.");
        }
    }

    private static CommandException unexpected(HttpResponse<String> response) {
        return new CommandException(
                ExitCode.FAILED,
                response.request().method() + " " + response.uri() + " unexpectedly returned " + response.statusCode()
                        + ": " + response.body());
    }
}
