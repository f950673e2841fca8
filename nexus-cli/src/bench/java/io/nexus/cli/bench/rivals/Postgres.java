package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.rivals.process.PostgresServer;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.common.concurrent.Threads;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Runs one PostgreSQL server without replicas as a rival. The pool is a table, as RADIUS servers use it: an allocation
 * claims a free row with {@code SKIP LOCKED}. Each call in flight has its own connection, prepared statements and
 * thread.
 */
final class Postgres implements Rival {
    private static final String ALLOCATE =
            "UPDATE pool SET subscriber = ? WHERE address = (SELECT address FROM pool WHERE subscriber IS NULL"
                    + " LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING address";
    private static final String LOOKUP = "SELECT address FROM pool WHERE subscriber = ?";

    private final PostgresServer server;
    private final List<Connection> connections = new ArrayList<>();
    private final List<PreparedStatement> allocateBySlot = new ArrayList<>();
    private final List<PreparedStatement> lookupBySlot = new ArrayList<>();
    private final ThreadPoolExecutor threads;
    private final SubscriberJobs jobs;

    /**
     * @param initdb the {@code initdb} program, in the same directory as {@code postgres}
     */
    Postgres(Path initdb, Path dir, int port, int addresses, int inFlight) {
        this.jobs = new SubscriberJobs(addresses);
        this.threads = Threads.daemons("postgres-call").fixedPool(inFlight, new LinkedBlockingQueue<>(inFlight));
        this.server = PostgresServer.startPrimary(initdb, dir, port, inFlight);
        try {
            connect(inFlight, addresses);
        } catch (SQLException | RuntimeException e) {
            close();
            throw new CommandException(ExitCode.FAILED, "Cannot set up PostgreSQL: " + e);
        }
    }

    private void connect(int inFlight, int addresses) throws SQLException {
        PGSimpleDataSource source = server.dataSource();
        source.setPrepareThreshold(1); // Prepare each statement on the server when it is first used.
        source.setStringType("unspecified"); // The server infers the column's type, so the plan needs no cast.
        for (int i = 0; i < inFlight; i++) {
            connections.add(source.getConnection());
        }
        try (Statement setup = connections.get(0).createStatement()) {
            setup.execute("CREATE TABLE pool (address integer PRIMARY KEY, subscriber text UNIQUE)");
            setup.execute("INSERT INTO pool SELECT n, NULL FROM generate_series(0, " + (addresses - 1) + ") n");
            setup.execute("CREATE INDEX free ON pool (address) WHERE subscriber IS NULL");
            setup.execute("VACUUM ANALYZE pool");
        }
        for (Connection connection : connections) {
            allocateBySlot.add(connection.prepareStatement(ALLOCATE));
            lookupBySlot.add(connection.prepareStatement(LOOKUP));
        }
    }

    @Override
    public String version() {
        return server.version();
    }

    @Override
    public String durability() {
        return "1 copy, fsync";
    }

    @Override
    public Job allocate() {
        return jobs.allocate((subscriber, ticket) -> call(allocateBySlot, subscriber, ticket));
    }

    @Override
    public Job lookup() {
        return jobs.lookup((subscriber, ticket) -> call(lookupBySlot, subscriber, ticket));
    }

    /** Runs the slot's statement in auto-commit mode, which takes one round trip. */
    private void call(List<PreparedStatement> bySlot, int subscriber, Job.Ticket ticket) {
        threads.execute(() -> {
            boolean found;
            try {
                found = returnsRow(bySlot.get(ticket.slot()), SubscriberJobs.name(subscriber));
            } catch (SQLException e) {
                ticket.failed(0, "ERROR");
                return;
            }
            if (found) {
                ticket.succeeded(0);
            } else {
                ticket.failed(0, "NOTHING");
            }
        });
    }

    private static boolean returnsRow(PreparedStatement statement, String subscriber) throws SQLException {
        statement.setString(1, subscriber);
        try (ResultSet rows = statement.executeQuery()) {
            return rows.next();
        }
    }

    @Override
    public double cpuSeconds() {
        return server.cpuSeconds();
    }

    @Override
    public void close() {
        threads.shutdown();
        for (Connection connection : connections) {
            try {
                connection.abort(Runnable::run); // Unlike close, this does not wait for a statement in flight.
            } catch (SQLException e) {
                // The server is stopped next, which ends the connection too.
            }
        }
        server.close();
    }
}
