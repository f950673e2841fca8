package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** FreeRADIUS' own PostgreSQL files for rlm_sqlippool, as its package installs them. */
record StockQueries(String schema, String procedure, String queries) {
    private static final Path DIR = Path.of("/etc/freeradius/3.0/mods-config/sql/ippool/postgresql");
    /** The rest of a setting, whose lines may end with a backslash. */
    private static final String VALUE = " = (?:.*\\\\\n)*.*\n";

    static StockQueries read() {
        try {
            return new StockQueries(
                    Files.readString(DIR.resolve("schema.sql")),
                    Files.readString(DIR.resolve("procedure.sql")),
                    Files.readString(DIR.resolve("queries.conf")));
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.REFUSED,
                    "Cannot read the files in " + DIR
                            + ". Install Debian's freeradius-config package, and run as root or as a member of the group freerad.");
        }
    }

    /**
     * Returns the queries with the stored procedure enabled, as their comments describe. The procedure also finds a
     * subscriber's existing address, so an allocation takes one statement.
     */
    String queriesWithProcedure() {
        String call = Pattern.compile("(?m)^#allocate_find" + VALUE)
                .matcher(queries)
                .results()
                .map(found -> found.group())
                .filter(setting -> setting.contains("fr_allocate_previous_or_new_framedipaddress"))
                .findFirst()
                .orElseThrow(() -> new CommandException(
                        ExitCode.FAILED,
                        "queries.conf in " + DIR + " does not show how to call the stored procedure."));
        return queries.replaceAll("(?m)^allocate_(?:existing|find|update|clear|begin|commit)" + VALUE, "")
                + "\nallocate_begin = \"\"\nallocate_commit = \"\"\n" + call.replaceAll("(?m)^#", "");
    }
}
