package io.nexus.cli.command.bench;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Runs the benchmarks for {@code nexus bench} and its subcommands.
 *
 * <p>The implementation is built from {@code src/bench} into {@code lib/bench/}, which the launcher adds to the class
 * path for {@code nexus bench} only. A server therefore never loads it. The commands' options stay in the main jar, so
 * that help and shell completion work without that directory.
 */
public interface Benchmarks {
    /** The values of {@code bench peers --systems}. */
    enum ComparedSystem {
        echo,
        /** One echo process per Nexus node, which shows the limit for three processes on this machine. */
        echo_three,
        echo_streamed,
        nexus,
        nexus_streamed,
        etcd,
        redis,
        postgresql,
        /** The first minute after the nodes have started. It shares its cluster with {@link #nexus}. */
        nexus_cold,
        /** The RADIUS access route and the plain allocation route over HTTP. */
        radius_http,
        /** Logins through FreeRADIUS with Nexus. It shares its cluster with {@link #radius_http}. */
        login_nexus,
        /** Logins through FreeRADIUS with rlm_sqlippool, on PostgreSQL with a synchronous standby. */
        login_sqlippool,
        /** Logins through the nodes' RADIUS proxy, to a FreeRADIUS that only authenticates. */
        login_proxy,
        /** Logins through the proxy in the first minute. It and the next two share their cluster with {@link #login_proxy}. */
        login_cold,
        /** One subscriber for each of the addresses logs in through the proxy, and then all log in again. */
        login_reconnect,
        /** New subscribers arrive at three times the rate of {@link #login_proxy}. */
        login_overload,
        /** Interim-Updates through the proxy. It and the next share their cluster with {@link #login_proxy}. */
        accounting_proxy,
        /** The nodes' CPU time per Interim-Update at an even rate and in bursts. */
        accounting_even,
        /** Interim-Updates with rlm_sqlippool. It shares its database with {@link #login_sqlippool}. */
        accounting_sqlippool,
        /** etcd with many allocations or lookups in each transaction, at its best concurrency. */
        etcd_batched;

        /** The systems that run without {@code --systems}, in the order of measurement. */
        public static List<ComparedSystem> defaults() {
            return List.of(echo, echo_three, echo_streamed, nexus, nexus_streamed, etcd, redis, postgresql);
        }
    }

    /**
     * The options of {@code bench peers}.
     *
     * @param warmup the upper limit of the warm-up; only Nexus gets more than a minute
     * @param duration the maximum length of one round
     * @param rounds the number of measurements after one warm-up; the median is reported
     * @param addresses the pool size; Nexus gets additional addresses for its longer warm-up
     * @param pools the number of pools in Nexus and rlm_sqlippool; the other systems have one
     * @param segments the number of Nexus segments, or 0 for a node's default
     * @param lightLoad whether to measure allocations also with one caller and at a low fixed rate
     * @param launcher the {@code nexus} script that starts nodes and echo servers
     * @param basePort the first of 40 ports to use
     * @param json a file that also receives the results, or null
     */
    record PeersOptions(
            List<ComparedSystem> systems,
            int inFlight,
            Duration warmup,
            Duration duration,
            int rounds,
            int addresses,
            int pools,
            int segments,
            boolean lightLoad,
            Path launcher,
            int basePort,
            @Nullable Path json) {}

    /**
     * The options of {@code bench check}.
     *
     * @param write whether the results replace the baseline
     * @param note the description stored with the results; empty keeps the baseline's
     * @param quick whether to shorten the run to a smoke test
     * @param json a file that also receives the results, or null
     * @param launcher the {@code nexus} script that starts nodes and the echo server
     * @param basePort the first of 30 ports to use
     */
    record CheckOptions(
            Path baseline,
            boolean write,
            String note,
            boolean quick,
            @Nullable Path json,
            Path launcher,
            int basePort) {}

    /**
     * The options of {@code bench soak}.
     *
     * @param segments the number of segments, or 0 for a node's default
     * @param inFlight the number of sessions that start at once during the fill
     * @param startsOnly whether the fill sends Starts without Access-Requests
     * @param duration the time after the fill
     * @param interval the time between two Interim-Updates of a session
     * @param basePort the first of 40 ports to use
     */
    record SoakOptions(
            int nodes,
            int sessions,
            int bngs,
            int pools,
            int segments,
            int inFlight,
            boolean startsOnly,
            Duration duration,
            Duration interval,
            Path launcher,
            int basePort) {}

    /** Finds the implementation on the class path, or throws a {@link CommandException} that names the missing jar. */
    static Benchmarks load() {
        return ServiceLoader.load(Benchmarks.class)
                .findFirst()
                .orElseThrow(
                        () -> new CommandException(
                                ExitCode.FAILED,
                                "This command needs the benchmark jar, lib/bench/nexus-cli-*-bench.jar, which is missing."
                                        + " Restore lib/bench/ from the Nexus distribution, or run `mvn package` in a source tree."));
    }

    /** Runs one workload, prints its report and returns the command's exit code. */
    ExitCode runWorkload(Workloads workload, BenchCommand options) throws InterruptedException;

    /** Measures the chosen systems one after another and prints a table. */
    void comparePeers(PeersOptions options, PrintWriter out, PrintWriter err) throws InterruptedException;

    /** Measures the performance ratios, prints them next to the baseline and returns the command's exit code. */
    ExitCode checkBaseline(CheckOptions options, PrintWriter out, PrintWriter err) throws InterruptedException;

    /** Runs the soak test, prints its measurements and returns the command's exit code. */
    ExitCode soak(SoakOptions options, PrintWriter out) throws IOException, InterruptedException;

    /** Runs a gRPC echo server on the loopback interface until the process is stopped. */
    void serveEcho(int port) throws IOException, InterruptedException;
}
