package io.nexus.cli.command.cluster;

import io.nexus.cli.command.option.IgnoredOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.demo.DemoCluster;
import io.nexus.cli.demo.DemoIsp;
import io.nexus.cli.demo.DemoSubscriber;
import io.nexus.cli.demo.DemoTour;
import io.nexus.cli.demo.StepPrinter;
import io.nexus.cli.local.DataDirectories;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.output.Colors;
import io.nexus.cli.profile.ConnectionResolver;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code nexus demo}, which starts or stops the local cluster of {@code scripts/quickstart}. */
@Command(
        name = "demo",
        description = {
            "Start a local cluster, and show how it survives failures.",
            "`run` leaves the cluster running, `check` stops it at the end, and `stop` stops a running"
                    + " demo cluster."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus demo", "  nexus demo --faults", "  nexus demo check --base-port 19000", "  nexus demo stop"})
public final class DemoCommand implements Callable<Integer> {
    enum Action {
        run,
        check,
        stop
    }

    private static final String DEFAULT_DIR = ".nexus/demo";
    private static final String DEFAULT_PORT = "9000";

    @Parameters(
            paramLabel = "ACTION",
            arity = "0..1",
            defaultValue = "run",
            description = "One of ${COMPLETION-CANDIDATES}. Default: run.")
    Action action = Action.run;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = DEFAULT_DIR,
            description = "Directory for data and logs. Default: ${DEFAULT-VALUE}.")
    Path dir = Path.of(DEFAULT_DIR);

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            defaultValue = DEFAULT_PORT,
            description = "First port. Each node uses four ports, and the nodes are 10 ports apart. Default:"
                    + " ${DEFAULT-VALUE}.")
    int basePort;

    @Option(
            names = "--subscribers",
            paramLabel = "FILE",
            defaultValue = "${sys:nexus.conf:-conf}/demo/subscribers.csv",
            description = "CSV file of subscribers. Default: the 10,000 samples that come with Nexus.")
    Path subscribers = Path.of("conf/demo/subscribers.csv");

    @Option(
            names = "--faults",
            description = "Give the sample ISP a duplicate address, refused logins and a BNG that falls silent, so that"
                    + " the status page shows alerts.")
    boolean faults;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        DemoCluster nodes = DemoCluster.of(dir.toAbsolutePath(), basePort, launcher());
        LocalCluster cluster = nodes.all();
        if (action == Action.stop) {
            IgnoredOptions.warn(
                    Objects.requireNonNull(spec).commandLine(), "stop allocates nothing", "--subscribers", "--faults");
            return stop(cluster);
        }
        List<DemoSubscriber> samples = DemoSubscriber.read(subscribers);
        refuseIfRunning(cluster);
        LocalCluster.requireFreePorts(DemoCluster.NODE_COUNT, basePort);
        clear(dir.toAbsolutePath());
        PrintWriter out = out();
        out.println("Nexus demo: a cluster on loopback, with data in " + dir.toAbsolutePath());
        out.flush();
        boolean passed = false;
        try {
            DemoIsp isp = new DemoIsp(cluster.nodes().get(0).httpAddress(), faults);
            List<String> violations = new DemoTour(nodes, isp, new StepPrinter(out, Colors.detect())).run(samples);
            passed = violations.isEmpty();
            if (action == Action.run) {
                printNextSteps(cluster, isp, out);
            }
        } finally {
            if (action == Action.check) {
                boolean graceful = cluster.stop();
                out.println(graceful ? "Stopped all nodes." : "Stopped all nodes, but at least one had to be killed.");
                out.flush();
                passed &= graceful;
            }
        }
        return passed ? ExitCode.OK.code() : ExitCode.FAILED.code();
    }

    private Integer stop(LocalCluster cluster) {
        boolean wasRunning = cluster.nodes().stream().anyMatch(NodeProcess::running);
        boolean graceful = cluster.stop();
        out().println(
                        wasRunning
                                ? "Stopped the demo cluster. Its data remains in " + dir.toAbsolutePath()
                                : "No demo cluster is running in " + dir.toAbsolutePath() + ".");
        out().flush();
        return graceful ? ExitCode.OK.code() : ExitCode.FAILED.code();
    }

    private void refuseIfRunning(LocalCluster cluster) {
        if (cluster.nodes().stream().anyMatch(NodeProcess::running)) {
            throw new CommandException(
                    ExitCode.REFUSED, "The demo cluster is already running. Stop it with `" + stopCommand() + "`.");
        }
    }

    /** Removes only the node directories of an earlier demo. */
    private static void clear(Path dir) {
        try {
            DataDirectories.removeNodes(dir, DemoCluster.NODE_COUNT);
        } catch (UncheckedIOException e) {
            throw new CommandException(ExitCode.FAILED, String.valueOf(e.getMessage()));
        }
    }

    private void printNextSteps(LocalCluster cluster, DemoIsp isp, PrintWriter out) {
        NodeProcess first = cluster.nodes().get(0);
        String options = server(first.grpcAddress())
                + (ConnectionResolver.hasProfile(System.getenv()) ? " --profile /dev/null" : "");
        out.println();
        out.println("The cluster is still running. Open its status page in a browser:");
        String page = "http://" + first.httpAddress() + "/";
        hint(out, page, "what needs action");
        isp.examples().forEach((query, description) -> hint(out, page + query, description));
        out.println("Or try these:");
        hint(out, "scripts/nexus status" + options, "nodes and segments");
        hint(out, "scripts/nexus pool list" + options, "pools and their utilization");
        hint(out, "curl http://" + first.httpAddress() + "/cluster/status", "cluster status over HTTP");
        hint(out, "curl http://" + first.httpAddress() + "/metrics", "Prometheus metrics");
        for (NodeProcess node : cluster.nodes()) {
            out.println("  " + node.log() + "   log of " + node.name());
        }
        if (!faults) {
            out.println("To see how Nexus shows a duplicate address, stop the cluster and start again with --faults.");
        }
        out.println("To stop the cluster:");
        out.println("  " + stopCommand());
        out.flush();
    }

    private static void hint(PrintWriter out, String command, String description) {
        out.println(String.format(Locale.ROOT, "  %-53s %s", command, description));
    }

    /** Returns the {@code --server} option that a printed command needs, or "" with the default ports. */
    public String server(String address) {
        return basePort == Integer.parseInt(DEFAULT_PORT) ? "" : " --server " + address;
    }

    public String stopCommand() {
        String path = dir.toAbsolutePath().toString();
        String quoted = path.matches("[\\w./+-]+") ? path : "'" + path.replace("'", "'\\''") + "'";
        return "scripts/quickstart stop" + (dir.equals(Path.of(DEFAULT_DIR)) ? "" : " --dir " + quoted);
    }

    public static Path launcher() {
        String launcher = System.getProperty("nexus.launcher");
        if (launcher == null) {
            throw new CommandException(
                    ExitCode.USAGE, "Run this command through scripts/nexus, which it needs to start nodes.");
        }
        return Path.of(launcher);
    }

    private PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }
}
