package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.rivals.process.ServerProcess;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs one Redis server without replicas as a rival. A Lua script allocates from a list of free addresses and writes
 * one key for the subscriber and one for the address.
 */
final class Redis implements Rival {
    private static final int CONNECTIONS = 4;
    private static final int FILL_BATCH_SIZE = 100_000;
    private static final String ALLOCATE =
            "local held = redis.call('GET', 's:' .. ARGV[1]) if held then return held end "
                    + "local address = redis.call('LPOP', 'free') if not address then return false end "
                    + "redis.call('SET', 's:' .. ARGV[1], address) redis.call('SET', 'a:' .. address, ARGV[1]) "
                    + "return address";

    private final String fsync;
    private final ServerProcess server;
    private final List<RespConnection> connections = new ArrayList<>();
    private final String version;
    private final String scriptSha;
    private final SubscriberJobs jobs;

    Redis(Path program, Path dir, int port, String fsync, int addresses) {
        this.fsync = fsync;
        this.version = "Redis "
                + ServerProcess.run(dir, List.of(program.toString(), "--version"))
                        .replaceAll(".*v=([0-9.]+).*", "$1");
        this.jobs = new SubscriberJobs(addresses);
        this.server = ServerProcess.start(
                "redis",
                dir,
                Map.of(),
                List.of(
                        program.toString(),
                        "--port",
                        Integer.toString(port),
                        "--bind",
                        "127.0.0.1",
                        "--dir",
                        dir.toString(),
                        "--save",
                        "",
                        "--appendonly",
                        "yes",
                        "--appendfsync",
                        fsync));
        try {
            server.awaitPort(port, Duration.ofSeconds(20));
            for (int i = 0; i < CONNECTIONS; i++) {
                connections.add(new RespConnection(port));
            }
            for (int from = 0; from < addresses; from += FILL_BATCH_SIZE) {
                int to = Math.min(addresses, from + FILL_BATCH_SIZE) - 1;
                execute("EVAL", "for i=" + from + "," + to + " do redis.call('RPUSH', 'free', i) end return 1", "0");
            }
            this.scriptSha = execute("SCRIPT", "LOAD", ALLOCATE);
        } catch (IOException | RuntimeException e) {
            close();
            throw new CommandException(ExitCode.FAILED, "Cannot set up Redis: " + e);
        }
    }

    private String execute(String... command) {
        CompletableFuture<RespConnection.Reply> response = new CompletableFuture<>();
        connections.get(0).send(response::complete, command);
        RespConnection.Reply reply = response.orTimeout(60, TimeUnit.SECONDS).join();
        if (reply.error() != null || reply.text() == null) {
            throw new IllegalStateException(command[0] + " failed: " + reply.error());
        }
        return reply.text();
    }

    private RespConnection connection(Job.Ticket ticket) {
        return connections.get(ticket.slot() % CONNECTIONS);
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public String durability() {
        return fsync.equals("always") ? "1 copy, fsync" : "1 copy, fsync each second";
    }

    @Override
    public Job allocate() {
        return jobs.allocate((subscriber, ticket) -> connection(ticket)
                .send(reply -> complete(reply, ticket), "EVALSHA", scriptSha, "0", SubscriberJobs.name(subscriber)));
    }

    @Override
    public Job lookup() {
        return jobs.lookup((subscriber, ticket) -> connection(ticket)
                .send(reply -> complete(reply, ticket), "GET", "s:" + SubscriberJobs.name(subscriber)));
    }

    private static void complete(RespConnection.Reply reply, Job.Ticket ticket) {
        if (reply.error() != null) {
            ticket.failed(0, reply.error());
        } else if (reply.text() == null) {
            ticket.failed(0, "NOTHING");
        } else {
            ticket.succeeded(0);
        }
    }

    @Override
    public double cpuSeconds() {
        return server.cpuSeconds();
    }

    @Override
    public void close() {
        connections.forEach(RespConnection::close);
        server.close();
    }
}
