package io.nexus.cli.command.bench;

import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Declares and validates the options of {@code nexus bench}, which runs one workload against a cluster. */
@Command(
        name = "bench",
        description = {
            "Benchmark a cluster and verify its responses.",
            "Creates its own pools and deletes them afterwards. --timeout applies to each call. The"
                    + " exit code is 1 if a response was wrong or a phase had no successful call.",
            "See docs/development/benchmarking.md."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus bench allocate --cluster 3",
            "  nexus bench allocate --cluster 3 --secure",
            "  nexus bench lookup --rate 5000 --duration 30 --html lookup.html"
        })
public final class BenchCommand implements Callable<Integer> {
    @Mixin
    public ServerOptions server = new ServerOptions();

    @Parameters(arity = "0..1", paramLabel = "WORKLOAD", description = "One of: ${COMPLETION-CANDIDATES}.")
    @Nullable
    Workloads workload;

    @Option(
            names = "--target",
            paramLabel = "any|owner|client|NODE",
            description = "Where to send calls: to all nodes round robin (any), to the segment leader (owner),"
                    + " through the Java client with its routing and retries (client), or to one node. Default:"
                    + " ${DEFAULT-VALUE}")
    public String target = "any";

    @Option(
            names = "--calls",
            paramLabel = "unary|streamed",
            description = "Send one gRPC call per request, or batch requests on streams. Default: ${DEFAULT-VALUE}")
    public CallMode callMode = CallMode.unary;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Number of concurrent calls. Default: ${DEFAULT-VALUE}")
    public int inFlight = 64;

    @Option(
            names = "--rate",
            paramLabel = "PER_SECOND",
            description = "Start calls at this fixed rate and measure latency from each scheduled start. --in-flight"
                    + " then is a limit, of at least 1024. Default: start a call whenever one completes")
    public double rate;

    @Option(
            names = "--duration",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            description = "Maximum length of each phase. Default: 10, or 900 for storm")
    public double durationSeconds;

    @Option(
            names = "--warmup",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            description = "Warm-up time, which is not reported. Default: ${DEFAULT-VALUE}")
    public double warmupSeconds = 5;

    @Option(
            names = "--count",
            paramLabel = "N",
            description = "Maximum number of calls per phase. Default: 1000000, or 4000 for nearly-full")
    public long count;

    @Option(
            names = "--pools",
            paramLabel = "N",
            description = "Number of pools, spread over the segments. Default: ${DEFAULT-VALUE}")
    public int pools = 1;

    @Option(
            names = "--subscribers",
            paramLabel = "N",
            description =
                    "Number of subscribers per pool to prepare before measuring. Default: depends on the workload")
    public int subscribers;

    @Option(
            names = "--block-length",
            paramLabel = "BITS",
            description =
                    "Prefix length of the blocks in the pool of nearly-full. Requires --cluster. Default: no blocks")
    public int blockLength;

    @Option(
            names = "--bngs",
            paramLabel = "N",
            description =
                    "Number of gateway ids that allocations and releases name in turn. Default: the workload's own, usually none")
    public int bngs;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Number of connections to each node. Default: ${DEFAULT-VALUE}")
    public int connections = 2;

    @Option(
            names = "--node",
            paramLabel = "NAME",
            description = "Node that the catchup workload stops. Default: one that does not lead the pool's segment")
    public String node = "";

    @Option(names = "--keep", description = "Keep the pools after the run or, with --cluster, the data directories.")
    public boolean keep;

    @Option(names = "--html", paramLabel = "FILE", description = "Also write an HTML report with charts to FILE.")
    @Nullable
    public Path html;

    @Option(
            names = "--cluster",
            paramLabel = "N",
            description = "Start a temporary cluster of N nodes on this machine.")
    public int cluster;

    @Option(names = "--secure", description = "Start --cluster with TLS on all ports and an API key.")
    public boolean secure;

    @Option(
            names = "--segments",
            paramLabel = "N",
            description = "Number of segments for --cluster. Default: a node's default")
    public int segments;

    @Option(
            names = "--voters",
            paramLabel = "N",
            description = "Voters per segment for --cluster. Other nodes are read replicas. Default: a node's default")
    public int voters;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "First port for --cluster. Default: ${DEFAULT-VALUE}")
    public int basePort = 9700;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Data directory for --cluster. Default: a temporary directory")
    @Nullable
    public Path dir;

    @Override
    public Integer call() throws InterruptedException {
        if (workload == null) {
            throw new CommandException(
                    ExitCode.USAGE, "Name one of these workloads: " + List.of(Workloads.values()) + ".");
        }
        require(durationSeconds >= 0 && durationSeconds <= 86_400, "--duration must be between 0 and 86400 seconds.");
        require(warmupSeconds >= 0 && warmupSeconds <= 3_600, "--warmup must be between 0 and 3600 seconds.");
        require(count >= 0 && count <= 10_000_000, "--count must be between 0 and 10000000.");
        require(inFlight >= 1 && inFlight <= 100_000, "--in-flight must be between 1 and 100000.");
        require(pools >= 1 && pools <= 256, "--pools must be between 1 and 256.");
        require(rate >= 0 && rate <= 10_000_000, "--rate must be between 0 and 10000000.");
        require(connections >= 1 && connections <= 1_000, "--connections must be between 1 and 1000.");
        require(subscribers >= 0 && subscribers <= 10_000_000, "--subscribers must be between 0 and 10000000.");
        require(cluster >= 0 && cluster <= 9, "--cluster must be between 1 and 9.");
        require(segments >= 0 && segments <= 64, "--segments must be between 1 and 64.");
        require(segments == 0 || cluster > 0, "--segments requires --cluster.");
        require(voters >= 0 && voters <= 7, "--voters must be between 1 and 7.");
        require(voters <= cluster, "--voters requires --cluster with at least as many nodes.");
        require(!secure || cluster > 0, "--secure requires --cluster. For a running cluster, use --profile.");
        require(bngs >= 0 && bngs <= 1_000, "--bngs must be between 0 and 1000.");
        require(
                blockLength == 0 || (blockLength >= 16 && blockLength <= 30),
                "--block-length must be between 16 and 30.");
        require(
                blockLength == 0 || (workload == Workloads.NEARLY_FULL && cluster > 0),
                "--block-length requires nearly-full and --cluster, because a pool cannot be deleted for an hour after"
                        + " its blocks are released.");
        if (workload == Workloads.KEEP_LEASES) {
            require(
                    cluster > 0,
                    "keep-leases requires --cluster, because its tables could end the leases of real BNGs.");
            require(bngs == 0 || bngs >= 3, "keep-leases needs at least 3 BNGs.");
        }
        require(workload != Workloads.OUTAGE || cluster > 0, "outage requires --cluster, because it pauses all nodes.");
        if (cluster == 0) {
            server.warnIgnored("--cluster is not given", "--dir", "--base-port");
        } else {
            server.warnNotConnecting("--cluster starts its own nodes");
        }
        if (workload != Workloads.CATCHUP) {
            server.warnIgnored("only the catchup workload stops a node", "--node");
        }
        return Benchmarks.load().runWorkload(workload, this).code();
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandException(ExitCode.USAGE, message);
        }
    }

    /** Converts the value of a duration option, dropping fractions of a millisecond. */
    public static Duration millis(double seconds) {
        return Duration.ofMillis((long) (seconds * 1_000));
    }
}
