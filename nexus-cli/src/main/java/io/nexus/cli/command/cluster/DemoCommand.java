package io.nexus.cli.command.cluster;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.demo.DemoTour;
import io.nexus.cli.demo.Subscriber;
import io.nexus.cli.local.DataDirectories;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.output.Colors;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "demo",
        description = {
            "A three-node cluster on this machine and a tour through it.",
            "run (default) leaves the cluster up; check stops it at the end; stop ends it."
        })
public final class DemoCommand implements Callable<Integer> {
    enum Action {
        run,
        check,
        stop
    }

    private static final int SIZE = 3;
    private static final String DEFAULT_DIR = ".nexus/demo";
    private static final String DEFAULT_PORT = "9000";

    @Parameters(arity = "0..1", defaultValue = "run", description = "${COMPLETION-CANDIDATES}; default: run")
    Action action = Action.run;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = DEFAULT_DIR,
            description = "where its data goes. Default: ${DEFAULT-VALUE}")
    Path dir = Path.of(DEFAULT_DIR);

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            defaultValue = DEFAULT_PORT,
            description = "node i takes four ports from here + 10 i. Default: ${DEFAULT-VALUE}")
    int basePort;

    @Option(
            names = "--subscribers",
            paramLabel = "FILE",
            defaultValue = "${sys:nexus.conf:-conf}/demo/subscribers.csv",
            description = "CSV of subscribers. Default: the 10,000 that come with Nexus")
    Path subscribers = Path.of("conf/demo/subscribers.csv");

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        LocalCluster cluster = new LocalCluster(SIZE, dir.toAbsolutePath(), basePort, launcher(), Map.of());
        if (action == Action.stop) {
            return stop(cluster);
        }
        List<Subscriber> people = Subscriber.read(subscribers);
        refuseIfRunning(cluster);
        LocalCluster.requireFreePorts(SIZE, basePort);
        clear(dir.toAbsolutePath());
        PrintWriter out = out();
        out.println("Nexus demo: three real nodes on loopback, data under " + dir.toAbsolutePath());
        out.flush();
        boolean finished = false;
        try {
            List<String> violations = new DemoTour(cluster, out, Colors.detect()).run(people);
            finished = violations.isEmpty();
            if (action == Action.run) {
                where(cluster, out);
            }
        } finally {
            if (action == Action.check) {
                boolean orderly = cluster.stop();
                out.println(orderly ? "stopped all nodes" : "stopped all nodes, not all of them in time");
                out.flush();
                finished &= orderly;
            }
        }
        return finished ? ExitCode.OK.code() : ExitCode.FAILED.code();
    }

    private Integer stop(LocalCluster cluster) {
        boolean any = cluster.nodes().stream().anyMatch(NodeProcess::running);
        boolean orderly = cluster.stop();
        out().println(any ? "stopped; the data stays in " + dir.toAbsolutePath() : "no demo cluster runs here");
        out().flush();
        return orderly ? ExitCode.OK.code() : ExitCode.FAILED.code();
    }

    private void refuseIfRunning(LocalCluster cluster) {
        if (cluster.nodes().stream().anyMatch(NodeProcess::running)) {
            throw new CommandException(ExitCode.REFUSED, "the demo cluster runs already; end it: " + stopCommand());
        }
    }

    /** Only removes what an earlier demo made: directories with the names of its nodes. */
    private static void clear(Path dir) {
        try {
            DataDirectories.removeNodes(dir, SIZE);
        } catch (UncheckedIOException e) {
            throw new CommandException(ExitCode.FAILED, String.valueOf(e.getMessage()));
        }
    }

    private void where(LocalCluster cluster, PrintWriter out) {
        NodeProcess first = cluster.nodes().get(0);
        out.println();
        out.println("The cluster stays up. Look around:");
        hint(out, "http://" + first.httpAddress() + "/", "in a browser: cluster, pools, and who has what");
        hint(out, "scripts/nexus status" + server(first.grpcAddress()), "nodes and segments");
        hint(out, "scripts/nexus pool list" + server(first.grpcAddress()), "pools and their use");
        hint(out, "curl http://" + first.httpAddress() + "/cluster/status", "the same over HTTP");
        hint(out, "curl http://" + first.httpAddress() + "/metrics", "for Prometheus");
        for (NodeProcess node : cluster.nodes()) {
            out.println("  " + node.log() + "   log of " + node.name());
        }
        out.println("Stop it:");
        out.println("  " + stopCommand());
        out.flush();
    }

    private static void hint(PrintWriter out, String command, String what) {
        out.println(String.format(Locale.ROOT, "  %-53s %s", command, what));
    }

    /** The options as they were given: commands must work as they are printed. */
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
            throw new CommandException(ExitCode.USAGE, "start this through scripts/nexus: it knows how to start nodes");
        }
        return Path.of(launcher);
    }

    private PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }
}
