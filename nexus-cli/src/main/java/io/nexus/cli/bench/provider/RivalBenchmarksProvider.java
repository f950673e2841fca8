package io.nexus.cli.bench.provider;

import io.nexus.cli.bench.ProgressLine;
import io.nexus.cli.bench.RivalBenchmarks;
import io.nexus.cli.bench.baseline.BaselineCheck;
import io.nexus.cli.bench.rivals.EchoService;
import io.nexus.cli.bench.rivals.PeersRun;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;

/** Connects the commands in the main jar to their code in the benchmark jar. {@code META-INF/services} names this class. */
public final class RivalBenchmarksProvider implements RivalBenchmarks {
    @Override
    public void comparePeers(PeersOptions options, PrintWriter out, ProgressLine progress) throws InterruptedException {
        PeersRun.run(options, out, progress);
    }

    @Override
    public ExitCode checkBaseline(CheckOptions options, PrintWriter out, ProgressLine progress)
            throws InterruptedException {
        return BaselineCheck.run(options, out, progress);
    }

    @Override
    public void serveEcho(int port) throws IOException, InterruptedException {
        EchoService.serve(port).awaitTermination();
    }
}
