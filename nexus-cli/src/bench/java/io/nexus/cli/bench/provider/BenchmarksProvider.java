package io.nexus.cli.bench.provider;

import io.nexus.cli.bench.ProgressLine;
import io.nexus.cli.bench.WorkloadRunner;
import io.nexus.cli.bench.baseline.BaselineCheck;
import io.nexus.cli.bench.rivals.EchoService;
import io.nexus.cli.bench.rivals.PeersRun;
import io.nexus.cli.bench.soak.SoakRun;
import io.nexus.cli.command.bench.BenchCommand;
import io.nexus.cli.command.bench.Benchmarks;
import io.nexus.cli.command.bench.Workloads;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Colors;
import java.io.IOException;
import java.io.PrintWriter;

/** Connects the commands in the main jar to their code in the benchmark jar. {@code META-INF/services} names this class. */
public final class BenchmarksProvider implements Benchmarks {
    @Override
    public ExitCode runWorkload(Workloads workload, BenchCommand options) throws InterruptedException {
        return WorkloadRunner.run(workload, options, progress(options.server.rawErr()));
    }

    @Override
    public void comparePeers(PeersOptions options, PrintWriter out, PrintWriter err) throws InterruptedException {
        PeersRun.run(options, out, progress(err));
    }

    @Override
    public ExitCode checkBaseline(CheckOptions options, PrintWriter out, PrintWriter err) throws InterruptedException {
        return BaselineCheck.run(options, out, progress(err));
    }

    @Override
    public ExitCode soak(SoakOptions options, PrintWriter out) throws IOException, InterruptedException {
        return SoakRun.run(options, out);
    }

    @Override
    public void serveEcho(int port) throws IOException, InterruptedException {
        EchoService.serve(port).awaitTermination();
    }

    private static ProgressLine progress(PrintWriter err) {
        return new ProgressLine(err, Colors.detect().on());
    }
}
