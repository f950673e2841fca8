package io.nexus.cli.command.cluster;

import io.nexus.api.cluster.bootstrap.JoinRefusedException;
import io.nexus.api.cluster.identity.DataDirectoryException;
import io.nexus.api.config.ConfigLoader;
import io.nexus.api.config.NodeConfig;
import io.nexus.api.node.NexusNode;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Version;
import io.nexus.statemachine.storage.StorageFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "serve",
        description = {
            "Run a node in the foreground until SIGTERM.",
            "Without configuration it is a one-node Nexus with its data in ./nexus-data."
        })
public final class ServeCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(ServeCommand.class);
    private static final long STOP_MILLIS = 35_000;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description =
                    "YAML configuration; default: $NEXUS_CONFIG, or none. Every key has an environment variable too")
    @Nullable
    Path file;

    @Option(names = "--check-config", description = "say what is wrong with the configuration, and do not start")
    boolean checkOnly;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (checkOnly) {
            PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
            configuration(file, out::println);
            return ExitCode.OK.code();
        }
        return serve(configuration(file));
    }

    /** Runs until the process is told to stop. */
    static int serve(NodeConfig config) throws InterruptedException {
        // gRPC writes to the JVM's own log, which has other lines, and levels that nobody sets.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        NexusNode node = new NexusNode(config, Version.number(), machineName(), ServeCommand::fatal);
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            stop(node);
                            stopped.countDown();
                        },
                        "nexus-stop"));
        try {
            node.start();
        } catch (IOException | RuntimeException e) {
            throw refused(e);
        }
        stopped.await();
        return ExitCode.OK.code();
    }

    /** One sentence and the code that says whether a restart may help; what is none of these is a bug of ours. */
    public static RuntimeException refused(Exception failure) {
        String why = String.valueOf(failure.getMessage());
        if (failure instanceof DataDirectoryException refused) {
            return new CommandException(exitCode(refused), why);
        }
        if (failure instanceof UncheckedIOException unchecked) {
            return new CommandException(ExitCode.STORAGE, "cannot start: " + why + ": " + unchecked.getCause());
        }
        if (failure instanceof StorageFailure) {
            Throwable cause = failure.getCause();
            return new CommandException(ExitCode.STORAGE, "cannot start: " + why + (cause == null ? "" : ": " + cause));
        }
        if (failure instanceof IOException) {
            return new CommandException(ExitCode.REFUSED, "cannot start: " + why);
        }
        return failure instanceof RuntimeException bug ? bug : new IllegalStateException(failure);
    }

    private static ExitCode exitCode(DataDirectoryException refused) {
        return refused.isConfigurationError() ? ExitCode.USAGE : ExitCode.STORAGE;
    }

    /** Ratis can wait for ever when it is closed in an unlucky moment; what was acknowledged is on disk anyway. */
    private static void stop(NexusNode node) {
        Thread closing = new Thread(node::close, "nexus-close");
        closing.setDaemon(true);
        closing.start();
        try {
            closing.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (closing.isAlive()) {
            LOG.atError().log("the orderly stop takes too long, ending the process");
            Runtime.getRuntime().halt(ExitCode.FAILED.code());
        }
    }

    /** Of a node that is about to run: the log says what it is. */
    static NodeConfig configuration(@Nullable Path file) {
        return configuration(file, values -> LOG.atInfo().log(values));
    }

    /** @param shown gets the configuration in effect, as text */
    private static NodeConfig configuration(@Nullable Path file, Consumer<String> shown) {
        ConfigLoader.Loaded loaded = ConfigLoader.load(file, System.getenv(), machineName());
        loaded.warnings().forEach(warning -> LOG.atWarn().log(warning));
        if (loaded.config() == null) {
            throw new CommandException(
                    ExitCode.USAGE, "the configuration is wrong:\n  " + String.join("\n  ", loaded.errors()));
        }
        StringBuilder values = new StringBuilder("configuration in effect:");
        loaded.settings()
                .forEach(setting -> values.append("\n  ")
                        .append(setting.key())
                        .append(" = ")
                        .append(setting.value())
                        .append("  (")
                        .append(setting.source())
                        .append(')'));
        shown.accept(values.toString());
        return loaded.config();
    }

    private static String machineName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "127.0.0.1";
        }
    }

    /** A node that cannot keep its word stops at once: no orderly end can be trusted now, and none is needed. */
    private static void fatal(String what, Throwable cause) {
        if (cause instanceof JoinRefusedException || cause instanceof DataDirectoryException) {
            ExitCode code = cause instanceof DataDirectoryException refused ? exitCode(refused) : ExitCode.REFUSED;
            LOG.atError().log("{} This node stops (exit code {}).", what, code.code());
            Runtime.getRuntime().halt(code.code());
        }
        LOG.atError().setCause(cause).log("{} This node stops itself (exit code {}).", what, ExitCode.STORAGE.code());
        Runtime.getRuntime().halt(ExitCode.STORAGE.code());
    }
}
