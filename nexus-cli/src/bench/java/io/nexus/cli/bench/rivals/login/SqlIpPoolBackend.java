package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.bench.rivals.process.PostgresServer;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** PostgreSQL with a synchronous standby and FreeRADIUS' own pool table, and the rlm_sqlippool configuration for it. */
public final class SqlIpPoolBackend implements FreeRadius.Backend, AutoCloseable {
    /**
     * Fills a pool like one in service: every address has had a subscriber, and some leases are live. With the
     * statistics of an unused table, the planner would not choose the index on the user name.
     */
    @SuppressWarnings("InlineFormatString") // The text is too long for its method.
    private static final String FILL_POOL = """
            INSERT INTO radippool (pool_name, framedipaddress, nasipaddress, pool_key, callingstationid, username, expiry_time)
            SELECT '%1$s', host('%2$s'::inet + n)::inet, '192.0.2.' || (1 + n %% 16), '%1$s-' || n, '%1$s-' || n, '%1$s-' || n,
                now() + CASE WHEN n < %3$d THEN interval '1 day' ELSE interval '-1 day' END + n * interval '1 ms'
            FROM generate_series(0, %4$d - 1) n
            """;

    @SuppressWarnings("InlineFormatString") // The text is too long for its method.
    private static final String MODULES = """
            sql {
              dialect = postgresql
              driver = rlm_sql_postgresql
              radius_db = "host=127.0.0.1 port=%d dbname=postgres user=%s sslmode=disable gssencmode=disable"
              sql_user_name = "%%{User-Name}"
              pool {
                start = ${thread[pool].max_servers}
                min = ${thread[pool].max_servers}
                max = ${thread[pool].max_servers}
                spare = 0
                uses = 0
                lifetime = 0
                idle_timeout = 0
              }
            }
            sqlippool {
              sql_module_instance = sql
              pool_name = Pool-Name
              ippool_table = radippool
              lease_duration = %d
              attribute_name = Framed-IP-Address
              req_attribute_name = Framed-IP-Address
              pool_key = "%%{NAS-Port}"
              $INCLUDE queries.conf
            }
            """;

    private final StockQueries stock = StockQueries.read();
    private final int port;
    private final PostgresServer primary;
    private @Nullable PostgresServer standby;

    /** @param port the first of two ports */
    public SqlIpPoolBackend(Path dir, int port, int connections, Subscribers subscribers) {
        this.port = port;
        this.primary = PostgresServer.startPrimary(PostgresServer.requireInstalled(), dir, port, connections);
        try {
            createPools(subscribers);
            this.standby = primary.startStandby(port + 1);
            primary.requireSynchronousStandby();
        } catch (SQLException | RuntimeException e) {
            close();
            throw new CommandException(ExitCode.FAILED, "Cannot set up PostgreSQL: " + e);
        }
    }

    /** Finds FreeRADIUS, and refuses to continue unless everything that this backend needs is installed. */
    public static FreeRadius.Installation requireInstalled() {
        FreeRadius.Installation installation =
                FreeRadius.requireInstalled("rlm_sql_postgresql", "freeradius-postgresql");
        PostgresServer.requireInstalled();
        StockQueries.read();
        return installation;
    }

    private void createPools(Subscribers subscribers) throws SQLException {
        try (Connection connection = primary.dataSource().getConnection();
                Statement sql = connection.createStatement()) {
            sql.execute("SET TIME ZONE 'UTC'"); // The table stores local times, so all sessions must agree on the zone.
            sql.execute("ALTER DATABASE postgres SET TIME ZONE 'UTC'");
            sql.execute(stock.schema());
            int live = subscribers.perPool() / 10;
            for (int pool = 0; pool < subscribers.pools(); pool++) {
                sql.execute(String.format(
                        Locale.ROOT,
                        FILL_POOL,
                        Subscribers.poolName(pool),
                        subscribers.cidr(pool),
                        live,
                        live + subscribers.perPool()));
            }
            sql.execute(stock.procedure());
            sql.execute("VACUUM ANALYZE radippool");
        }
    }

    @Override
    public FreeRadius.Sections configure(Path dir) throws IOException {
        Files.writeString(dir.resolve("queries.conf"), stock.queriesWithProcedure());
        return new FreeRadius.Sections(
                "sqlippool",
                String.format(Locale.ROOT, MODULES, port, PostgresServer.USER, Subscribers.LEASE_SECONDS),
                "");
    }

    public String version() {
        return primary.version();
    }

    public double cpuSeconds() {
        return primary.cpuSeconds() + (standby == null ? 0 : standby.cpuSeconds());
    }

    @Override
    public void close() {
        primary.close();
        if (standby != null) {
            standby.close();
        }
    }
}
