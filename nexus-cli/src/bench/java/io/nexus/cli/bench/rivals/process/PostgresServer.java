package io.nexus.cli.bench.rivals.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.postgresql.ds.PGSimpleDataSource;

/** A PostgreSQL server on loopback, with its default durability settings. Not thread-safe. */
public final class PostgresServer implements AutoCloseable {
    public static final String USER = "postgres";

    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    /** PostgreSQL refuses to run as root. */
    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    private final Path initdb;
    private final Path dir;
    private final int port;
    private final int connections;
    private final ServerProcess process;

    private PostgresServer(Path initdb, Path dir, String name, int port, int connections) {
        this.initdb = initdb;
        this.dir = dir;
        this.port = port;
        this.connections = connections;
        List<String> command = asPostgresUser(
                initdb.resolveSibling("postgres"), "-D", dir.resolve(name).toString());
        for (String setting : List.of(
                "port=" + port,
                "listen_addresses=127.0.0.1",
                "unix_socket_directories=",
                "max_connections=" + (connections + 20),
                "shared_buffers=256MB",
                "max_wal_size=4GB",
                "lc_messages=C")) {
            command.addAll(List.of("-c", setting));
        }
        this.process = ServerProcess.start(name, dir, Map.of("LC_ALL", "C"), command);
        try {
            process.awaitLog("database system is ready to accept", START_TIMEOUT);
        } catch (RuntimeException e) {
            process.close();
            throw e;
        }
    }

    /** Returns the {@code initdb} program with links resolved, so that PostgreSQL's other programs are in the same directory. */
    public static Path requireInstalled() {
        List<Path> debianDirs = new ArrayList<>();
        for (int version = 30; version >= 12; version--) {
            debianDirs.add(Path.of("/usr/lib/postgresql/" + version + "/bin"));
        }
        try {
            return ServerProcess.require("initdb", "postgresql", debianDirs).toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a server with an empty database in {@code dir}, for the given number of client connections. */
    public static PostgresServer startPrimary(Path initdb, Path dir, int port, int connections) {
        if (ROOT) {
            ServerProcess.run(dir, List.of("chown", USER, dir.toString()));
        }
        ServerProcess.run(
                dir,
                asPostgresUser(
                        initdb,
                        "-A",
                        "trust",
                        "-U",
                        USER,
                        "-D",
                        dir.resolve("primary").toString()));
        return new PostgresServer(initdb, dir, "primary", port, connections);
    }

    /** Starts a streaming standby from a base backup of this server. */
    public PostgresServer startStandby(int standbyPort) {
        ServerProcess.run(
                dir,
                asPostgresUser(
                        initdb.resolveSibling("pg_basebackup"),
                        "--host=127.0.0.1",
                        "--port=" + port,
                        "--username=" + USER,
                        "--checkpoint=fast",
                        "--write-recovery-conf",
                        "--pgdata=" + dir.resolve("standby")));
        return new PostgresServer(initdb, dir, "standby", standbyPort, connections);
    }

    /** Makes commits wait until the standby has flushed them, and returns when that setting is in effect. */
    public void requireSynchronousStandby() throws SQLException {
        try (Connection connection = dataSource().getConnection();
                Statement sql = connection.createStatement()) {
            sql.execute("ALTER SYSTEM SET synchronous_standby_names = '*'");
            sql.execute("SELECT pg_reload_conf()");
            long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
            while (!hasSynchronousStandby(sql)) {
                if (System.nanoTime() > deadline) {
                    throw new SQLException("The standby did not become synchronous. See the logs in " + dir);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
    }

    private static boolean hasSynchronousStandby(Statement sql) throws SQLException {
        try (ResultSet rows = sql.executeQuery(
                "SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync' AND state = 'streaming'")) {
            return rows.next();
        }
    }

    private static List<String> asPostgresUser(Path program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (ROOT) {
            command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
        }
        command.add(program.toString());
        command.addAll(List.of(arguments));
        return command;
    }

    public PGSimpleDataSource dataSource() {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl("jdbc:postgresql://127.0.0.1:" + port + "/postgres?sslmode=disable&gssEncMode=disable");
        source.setUser(USER);
        return source;
    }

    public String version() {
        return ServerProcess.run(dir, List.of(initdb.resolveSibling("postgres").toString(), "--version"))
                .replaceAll("postgres \\(PostgreSQL\\) ([0-9.]+).*", "PostgreSQL $1");
    }

    public double cpuSeconds() {
        return process.cpuSeconds();
    }

    @Override
    public void close() {
        process.close();
    }
}
