package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Follows the commands that fit the pools to an imported file, or to the addresses that BNGs have reported. */
final class ImportAdviceIntegrationTest extends AdviceScenarios {
    private static final String HEADER = "id,pool_name,address,owner,gateway,expiry_time,status,counter\n";

    @Test
    @FollowsAdvice({"PoolSuggestions: pool create", "PoolAdvice: group create", "PoolAdvice: group update"})
    void rowsOutsideEveryPool_getPoolsInOneGroup() throws Exception {
        String rows = row("north", "10.101.0.9", "ann", "static") + row("north", "10.111.0.9", "bob", "static");
        createPoolsFor(rows, "group create");
        createPoolsFor(rows + row("north", "10.121.0.9", "cat", "static"), "group update");

        assertThat(nexus.ok("nexus allocate ann --pool=north")).contains("10.101.0.9");
        assertThat(nexus.ok("nexus allocate cat --pool=north")).contains("10.121.0.9");
    }

    @Test
    @FollowsAdvice("PoolAdvice: pool update")
    void declinedAddressOfTheFile_isExcluded() throws Exception {
        String net = createPool("declined", "/24 --ttl=1h");
        allocate("declined", "earlier");
        String command = importCommand(row("declined", net + "50", "", "declined"));

        nexus.follow(nexus.ok(command), "pool update");

        assertThat(nexus.ok(command)).doesNotContain("Warning");
        nexus.refused("nexus allocate newcomer --pool=declined --ip=" + net + "50");
        allocate("declined", "newcomer");
        nexus.ok("nexus lookup earlier");
    }

    @Test
    @FollowsAdvice("PoolSuggestions: pool create")
    void reportedAddressOutsideEveryPool_getsAPool() throws Exception {
        startSession("dan", "bng", "10.131.0.9");

        nexus.follow(nexus.ok("nexus radius report"), "pool create");

        assertThat(nexus.ok("nexus radius report")).doesNotContain("nexus pool create");
        startSession("dan", "bng", "10.131.0.9");
        assertThat(nexus.ok("nexus lookup dan")).contains("10.131.0.9");
    }

    private void createPoolsFor(String rows, String groupSubcommand) throws IOException {
        String command = importCommand(rows) + " --apply";
        String refusal = nexus.refused(command);
        for (String printed : OperatorShell.commandsIn(refusal)) {
            if (printed.startsWith("nexus pool create")) {
                nexus.follow("`" + printed + "`", "pool create");
            }
        }
        nexus.follow(refusal, groupSubcommand);
        nexus.ok(command);
    }

    private String importCommand(String rows) throws IOException {
        return "nexus import " + file("rows.csv", HEADER + rows) + " --zone=UTC --receipts=" + file("receipts", "");
    }

    /** Returns a row of FreeRADIUS's table {@code fr_ippool}. */
    private static String row(String pool, String address, String owner, String status) {
        return String.join(",", "1", pool, address, owner, "", "2099-01-01 00:00:00", status, "0\n");
    }
}
