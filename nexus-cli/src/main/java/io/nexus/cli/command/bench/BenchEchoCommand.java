package io.nexus.cli.command.bench;

import io.nexus.cli.bench.RivalBenchmarks;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "echo",
        hidden = true,
        description = "A gRPC server that does nothing, on loopback: a ceiling to compare with.")
public final class BenchEchoCommand implements Callable<Integer> {
    @Option(names = "--port", paramLabel = "PORT", required = true, description = "to listen on")
    int port;

    @Override
    public Integer call() throws IOException, InterruptedException {
        RivalBenchmarks.load().serveEcho(port);
        return ExitCode.OK.code();
    }
}
