package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Runs commands in this JVM against one node. {@code connection} holds the options that select the node and the key. */
public record NodeCommands(List<String> connection) {
    public static NodeCommands of(String server) {
        return new NodeCommands(List.of("--server", server, "--timeout", "30"));
    }

    /** Returns standard output and standard error. The operands, such as paths, may contain spaces. */
    public String run(ExitCode expected, String command, Object... operands) {
        return run(code -> code == expected.code(), command, operands);
    }

    /** Accepts any exit code, for a command whose result depends on the machine. */
    public String output(String command) {
        return run(code -> true, command);
    }

    private String run(Predicate<Integer> isExpected, String command, Object... operands) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        for (Object operand : operands) {
            arguments.add(operand.toString());
        }
        arguments.addAll(connection);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = NexusCommand.commandLine(arguments.toArray(String[]::new))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments.toArray(String[]::new));
        assertThat(code).as("%s: %s %s", command, out, err).matches(isExpected, "the expected exit code");
        return out.toString() + err;
    }

    public String ok(String command, Object... operands) {
        return run(ExitCode.OK, command, operands);
    }

    JsonNode json(String command) throws IOException {
        return new ObjectMapper().readTree(ok(command + " -o json"));
    }

    /** Returns each block of a pool as its prefix, gateway id and state, such as {@code 10.0.0.0/28 bng-1 BOUND}. */
    List<String> blocks(String pool) throws IOException {
        List<String> blocks = new ArrayList<>();
        for (JsonNode block : json("block list --pool " + pool).path("blocks")) {
            String gateway = block.path("gateway_id").asText();
            blocks.add(block.path("prefix").asText() + " " + (gateway.isEmpty() ? "-" : gateway) + " "
                    + block.path("state").asText());
        }
        return blocks;
    }
}
