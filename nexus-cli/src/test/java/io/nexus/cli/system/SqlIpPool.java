package io.nexus.cli.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Configures FreeRADIUS as the allocator that Nexus replaces: {@code rlm_sqlippool}, with accounting copied to a node. */
final class SqlIpPool {
    private SqlIpPool() {}

    /**
     * Returns the configuration. A login takes its pool's name from Called-Station-Id.
     *
     * @param pools the addresses of each pool, in the order of allocation
     * @param source the loopback address from which FreeRADIUS sends the copies
     * @param nexusPort the node's accounting port
     */
    static AaaServer.Extension replicatingTo(Path dir, Map<String, List<String>> pools, String source, int nexusPort)
            throws IOException {
        StringBuilder sql = new StringBuilder("CREATE TABLE addresses (pool TEXT, address TEXT, holder TEXT);\n");
        pools.forEach((pool, addresses) -> addresses.forEach(
                address -> sql.append("INSERT INTO addresses VALUES ('%s', '%s', NULL);\n".formatted(pool, address))));
        Files.writeString(Files.createDirectories(dir).resolve("pools.sql"), sql);
        return new AaaServer.Extension(
                """
                home_server nexus {
                  type = acct
                  ipaddr = 127.0.0.1
                  src_ipaddr = %s
                  port = %d
                  secret = %s
                }
                home_server_pool nexus {
                  home_server = nexus
                }
                realm nexus {
                  acct_pool = nexus
                }
                """.formatted(source, nexusPort, AaaServer.SECRET), """
                replicate {
                }
                sql {
                  driver = rlm_sql_sqlite
                  sqlite {
                    filename = %1$s/pools.db
                    bootstrap = %1$s/pools.sql
                  }
                  pool {
                    start = 1
                    min = 1
                    max = 2
                  }
                }
                sqlippool {
                  sql_module_instance = sql
                  allocate_begin = "BEGIN EXCLUSIVE"
                  allocate_find = "SELECT address FROM addresses WHERE pool = '%%{control:Pool-Name}' AND holder IS NULL"
                  allocate_update = "UPDATE addresses SET holder = '%%{User-Name}' WHERE address = '%%I'"
                  allocate_commit = "COMMIT"
                }
                """.formatted(dir), """
                update control {
                  &Pool-Name := &Called-Station-Id
                }
                sqlippool
                """, """
                update control {
                  &Replicate-To-Realm := nexus
                }
                replicate
                """);
    }
}
