package io.nexus.cli.system.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.system.lab.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of running curl in the pods' network.
 *
 * @param status 0 if no response arrived; the body then has curl's error
 */
record HttpReply(int status, String body) {
    static HttpReply fetch(PodNetwork network, List<String> curlArguments) {
        List<String> command = new ArrayList<>(network.enterHub());
        command.addAll(List.of("curl", "--disable", "-sS", "--noproxy", "*", "--write-out", "\n%{http_code}"));
        command.addAll(curlArguments);
        try {
            String output = Shell.run(command.toArray(String[]::new));
            int end = output.lastIndexOf('\n');
            return new HttpReply(Integer.parseInt(output.substring(end + 1)), output.substring(0, end));
        } catch (IllegalStateException e) {
            return new HttpReply(0, e.getMessage());
        }
    }

    JsonNode json() {
        try {
            return new ObjectMapper().readTree(body);
        } catch (IOException e) {
            throw new UncheckedIOException(body, e);
        }
    }
}
