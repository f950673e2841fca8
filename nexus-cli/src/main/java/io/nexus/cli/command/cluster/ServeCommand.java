package io.nexus.cli.command.cluster;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.common.Version;
import io.nexus.cli.systemd.ServiceNotifier;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.membership.bootstrap.JoinRefusedException;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.cluster.tls.TlsFileException;
import io.nexus.cluster.tls.TlsSettings;
import io.nexus.server.config.ConfigLoader;
import io.nexus.server.config.NodeConfig;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.RadiusClientsFile;
import io.nexus.server.config.RadiusConfig;
import io.nexus.server.config.RadiusFileException;
import io.nexus.server.node.NexusNode;
import io.nexus.server.node.OwnCertificateCheck;
import io.nexus.server.radius.transport.ExemptionMatcher;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.statemachine.storage.StorageFailureException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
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

/** Implements {@code nexus serve}, which loads the configuration and runs a node in this process. */
@Command(
        name = "serve",
        description = {
            "Run a node in the foreground until SIGTERM.",
            "Without a configuration, it runs a one-node cluster with its data in ./nexus-data."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus serve", "  nexus serve --config /etc/nexus/nexus.yaml --check-config"})
public final class ServeCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(ServeCommand.class);
    private static final long STOP_TIMEOUT_MILLIS = 35_000;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description =
                    "YAML configuration. Every key also has an environment variable. Default: $NEXUS_CONFIG, or none.")
    @Nullable
    Path file;

    @Option(names = "--check-config", description = "Validate and print the configuration, then exit.")
    boolean checkOnly;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (checkOnly) {
            PrintWriter out = TerminalText.escaping(
                    Objects.requireNonNull(spec).commandLine().getOut());
            NodeConfig config = configuration(file, out::println);
            checkTlsFiles(config);
            checkRadiusClients(config);
            return ExitCode.OK.code();
        }
        return serve(configuration(file));
    }

    private static void checkTlsFiles(NodeConfig config) {
        TlsSettings tls = config.security().tls();
        if (tls == null) {
            return;
        }
        try {
            NodeTls.check(tls).forEach(LOG::warn);
            OwnCertificateCheck.requireFit(config, hostName());
        } catch (TlsFileException e) {
            throw startupFailure(e);
        }
    }

    private static void checkRadiusClients(NodeConfig config) {
        RadiusConfig radius = config.radius();
        try {
            if (radius != null) {
                RadiusClients clients = RadiusClientsFile.read(radius, AttributeDictionary.names());
                radius.warnings(clients).forEach(LOG::warn);
                ExemptionMatcher.warnings(clients).forEach(LOG::warn);
            }
        } catch (RadiusFileException e) {
            throw startupFailure(e);
        }
    }

    /** gRPC logs through java.util.logging. Routes it to SLF4J, so that one format and level apply. */
    static void routeGrpcLog() {
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    /** Runs a node until the JVM shuts down. */
    static int serve(NodeConfig config) throws InterruptedException {
        routeGrpcLog();
        NexusNode node = new NexusNode(config, Version.number(), hostName(), ServeCommand::fatal);
        Optional<ServiceNotifier> notifier = ServiceNotifier.start(node, System.getenv());
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(Threads.named("nexus-stop").newThread(() -> {
            notifier.ifPresent(ServiceNotifier::stopping);
            stop(node);
            stopped.countDown();
        }));
        try {
            node.start();
        } catch (IOException | RuntimeException e) {
            throw startupFailure(e);
        }
        stopped.await();
        return ExitCode.OK.code();
    }

    /**
     * Maps a startup failure to a message and an exit code that tells a supervisor whether a restart may help. Any
     * other failure is a bug and keeps its stack trace.
     */
    public static RuntimeException startupFailure(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof DataDirectoryException directoryError) {
            return new CommandException(exitCode(directoryError), message);
        }
        if (failure instanceof TlsFileException) {
            return new CommandException(ExitCode.USAGE, "The TLS configuration is invalid: " + message);
        }
        if (failure instanceof RadiusFileException invalid) {
            return new CommandException(
                    invalid.isTemporary() ? ExitCode.REFUSED : ExitCode.USAGE,
                    "The RADIUS clients file is invalid:\n  " + message);
        }
        if (failure instanceof UncheckedIOException unchecked) {
            return new CommandException(
                    ExitCode.STORAGE, "The node cannot start: " + message + ": " + unchecked.getCause());
        }
        if (failure instanceof StorageFailureException) {
            Throwable cause = failure.getCause();
            return new CommandException(
                    ExitCode.STORAGE, "The node cannot start: " + message + (cause == null ? "" : ": " + cause));
        }
        if (failure instanceof IOException) {
            return new CommandException(ExitCode.REFUSED, "The node cannot start: " + message);
        }
        return failure instanceof RuntimeException bug ? bug : new IllegalStateException(failure);
    }

    private static ExitCode exitCode(DataDirectoryException directoryError) {
        return directoryError.isConfigurationError() ? ExitCode.USAGE : ExitCode.STORAGE;
    }

    /**
     * Closes the node with a timeout, because Ratis can hang while closing. Acknowledged writes are already on disk.
     */
    private static void stop(NexusNode node) {
        Thread closing = Threads.daemons("nexus-close").start(node::close);
        try {
            closing.join(STOP_TIMEOUT_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (closing.isAlive()) {
            LOG.atError().log("Graceful shutdown timed out; halting the process");
            Runtime.getRuntime().halt(ExitCode.FAILED.code());
        }
    }

    /** Loads and logs the configuration of a node that is about to start. */
    static NodeConfig configuration(@Nullable Path file) {
        return configuration(file, values -> LOG.atInfo().log(values));
    }

    /**
     * Loads the configuration.
     *
     * @param output receives the effective configuration as text
     */
    static NodeConfig configuration(@Nullable Path file, Consumer<String> output) {
        ConfigLoader.Loaded loaded = ConfigLoader.load(file, System.getenv(), hostName());
        loaded.warnings().forEach(warning -> LOG.atWarn().log(warning));
        if (loaded.config() == null) {
            throw new CommandException(
                    ExitCode.USAGE, "The configuration is invalid:\n  " + String.join("\n  ", loaded.errors()));
        }
        StringBuilder values = new StringBuilder("Effective configuration:");
        loaded.settings()
                .forEach(setting -> values.append("\n  ")
                        .append(setting.key())
                        .append(" = ")
                        .append(setting.value())
                        .append("  (")
                        .append(setting.source())
                        .append(')'));
        output.accept(values.toString());
        return loaded.config();
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "127.0.0.1";
        }
    }

    /**
     * Halts the JVM after a fatal error. A graceful shutdown cannot be trusted in that state, and durability does not
     * depend on one.
     */
    private static void fatal(String message, Throwable cause) {
        if (cause instanceof JoinRefusedException || cause instanceof DataDirectoryException) {
            ExitCode code = cause instanceof DataDirectoryException directoryError
                    ? exitCode(directoryError)
                    : ExitCode.REFUSED;
            LOG.atError().log("{} The node stops with exit code {}", message, code.code());
            Runtime.getRuntime().halt(code.code());
        }
        LOG.atError().setCause(cause).log("{} The node stops with exit code {}", message, ExitCode.STORAGE.code());
        Runtime.getRuntime().halt(ExitCode.STORAGE.code());
    }
}
