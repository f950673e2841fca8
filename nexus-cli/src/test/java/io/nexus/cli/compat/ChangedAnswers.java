package io.nexus.cli.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares a node with the answers of a release whose feature level this version does not serve. A few of those answers are
 * different on purpose. This class gives the reason for each, and checks the answer that the node has to give instead.
 */
final class ChangedAnswers {
    private static final String NEWCOMER = "POST /allocate {\"subscriber_id\":\"new\",\"pool_id\":\"synced\"}";
    private static final String SYNCED_LEASES = "GET /api/v1/allocations?pool_id=synced";

    private ChangedAnswers() {}

    /** Returns the answers to the reads that a node has to give from the release's data while it refuses writes. */
    static List<JsonNode> beforeFinalizing(Fixtures release) throws IOException {
        List<JsonNode> answers = new ArrayList<>(Answers.beforeFirstWrite(release.answers("data")));
        if (!release.hasLevel3()) {
            // Such a release answered at the wall time, when a block's pause had ended. This node is still at the time
            // of its log, for which RecentDataSystemTest has the blocks.
            answers.removeIf(answer -> Answers.requestOf(answer).startsWith("GET /api/v1/blocks"));
        }
        answers.forEach(answer -> answer.findValues("warnings").forEach(ChangedAnswers::removeOpenMisdatedPeriod));
        return answers;
    }

    /** That period begins with the log entry which records that the clock is behind, and an unserved level gets no such entry. */
    private static void removeOpenMisdatedPeriod(JsonNode warnings) {
        ((ArrayNode) warnings)
                .removeIf(warning -> warning.path("kind").asText().equals("MISDATED") && !warning.has("to"));
    }

    /** Repeats all recorded requests at a feature level that is served, and describes each difference that is not intended. */
    static List<String> unintendedDifferences(Caller caller, Fixtures release, String source)
            throws IOException, InterruptedException {
        Path file = release.answers(source);
        List<String> differences = new ArrayList<>(Answers.differences(caller, file));
        // From level 3 on, login B6 does not get the address of a Stop that did not name it, or that followed an
        // outage.
        if (!release.hasLevel3() && differences.removeIf(difference -> difference.contains("\"B6\""))) {
            assertThat(caller.send("GET /api/v1/explain?ip=100.68.0.0").body())
                    .containsAnyOf("UNPROVEN_STOP", "STOP_AFTER_OUTAGE");
        }
        // From level 5 on, only a second table without a session frees its address. The last requests have sent that
        // table, so the newcomer must now get what the release gave it after the first.
        if (!release.hasLevel5() && differences.contains(NEWCOMER + ": .status was 200 and is 409")) {
            differences.removeIf(ChangedAnswers::concernsNewcomer);
            differences.addAll(Answers.differences(
                    caller,
                    Answers.read(file).stream()
                            .filter(answer -> concernsNewcomer(Answers.requestOf(answer)))
                            .toList()));
        }
        if (!source.equals("data")) {
            differences.removeIf(ChangedAnswers::isSkippedGeneration);
        }
        return differences;
    }

    /**
     * A backup or an export lacks the move for which a table then lists bea with generation 3. From level 6, the pool skips that
     * generation, so the lease that the same table creates for gil, the last one of the list, gets the next.
     */
    static boolean isSkippedGeneration(String difference) {
        return difference.startsWith(SYNCED_LEASES)
                && difference.matches(".*allocations\\[[67]]\\.epoch was 1 and is 5");
    }

    private static boolean concernsNewcomer(String request) {
        return request.startsWith(NEWCOMER) || request.startsWith(SYNCED_LEASES);
    }
}
