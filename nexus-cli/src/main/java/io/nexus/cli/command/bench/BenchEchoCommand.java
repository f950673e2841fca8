package io.nexus.cli.command.bench;

import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Implements the hidden {@code nexus bench echo}, which runs the gRPC echo server that benchmarks compare Nexus with.
 */
@Command(
        name = "echo",
        hidden = true,
        description = "Run a gRPC echo server on the loopback interface.",
        footerHeading = "%nExamples:%n",
        footer = {"  nexus bench echo --port 9700"})
public final class BenchEchoCommand implements Callable<Integer> {
    @Option(names = "--port", paramLabel = "PORT", required = true, description = "Port to listen on.")
    int port;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Benchmarks.load().serveEcho(port);
        return ExitCode.OK.code();
    }
}
