package io.nexus.cli.transfer.listing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.ListingEntry;
import io.nexus.api.v1.ListingFinding;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.listing.ListingRow.Result;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.statemachine.command.ListingStep.Action;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares tables with sessions that report on time, but have never negotiated their address. The pools are stubs, because a node
 * calls such a session recent for two minutes. Session N belongs to user N.
 */
final class UnaddressedSessionsTest {
    private static final String ADDRESSED = "username,ip\nuser2,10.0.0.2\n";

    @ParameterizedTest
    @ValueSource(strings = {"", "0.0.0.0"})
    void theirRows_leaveTheTableComplete_andTheirLeasesRunning(String cell) throws IOException {
        String table = ADDRESSED + "user3,@\nuser4,@\nuser5,@\nuser6,@\nTotal sessions: 5\n".replace("@", cell);

        ListingComparison comparison = compare(table, pool("10.0.0.", 2, 2, 6));

        assertThat(comparison.doubts(Set.of(), 0)).isEmpty();
        assertThat(comparison.rows()).map(ListingRow::result).containsOnly(Result.AGREED, Result.UNUSED);
    }

    @Test
    void sameTable_isRefusedIfTheSessionsReportTheirAddresses() throws IOException {
        assertThat(compare(ADDRESSED, pool("10.0.0.", 2, 6, 6)).doubts(Set.of(), 0))
                .containsExactly("The session table lacks 4 sessions that sent accounting on time.");
    }

    @Test
    void fewMissingSessions_refuseTheTableOnlyIfTheyMayBeAllOfAnotherRouter() throws IOException {
        ListingComparison comparison = compare(ADDRESSED + "user3,10.0.0.3\n", pool("10.0.0.", 2, 5, 5));

        assertThat(comparison.doubts(Set.of(), 3)).isEmpty();
        assertThat(comparison.doubts(Set.of(), 2)).singleElement().asString().contains("several source addresses");
    }

    @Test
    void tableWithoutAnyAddress_counts() throws IOException {
        assertThat(compare("username,ip\nuser2,\n", pool("10.0.0.", 2, 0, 2)).doubts(Set.of(), 0))
                .isEmpty();
    }

    @Test
    void poolThatHasOnlySuchSessions_staysCovered() throws IOException {
        assertThat(compare(ADDRESSED + "user3,\n", pool("10.0.0.", 2, 2, 2), pool("10.0.1.", 3, 0, 3))
                        .omittedPools())
                .isEmpty();
    }

    private static ListingComparison compare(String table, PoolListing... pools) throws IOException {
        ListingComparison comparison = new ListingComparison(
                new BngSyncRun.Options("bng-1", List.of(), "", true, true, false, 300),
                List.of(pools),
                Set.of("p0", "p1"));
        comparison.compare(new SessionListing(new ByteArrayInputStream(table.getBytes(StandardCharsets.UTF_8))));
        return comparison;
    }

    /** The sessions up to {@code lastReported} have their address in their accounting. */
    private static PoolListing pool(String network, int first, int lastReported, int last) {
        KnownPool known = KnownPool.of(PoolSpec.newBuilder()
                .setId("p" + network.charAt(5))
                .setCidr(network + "0/24")
                .build());
        return new PoolListing(null, known, ListingRequest.getDefaultInstance()) {
            @Override
            List<ListingFinding> scan() {
                isOptedIn = true;
                return IntStream.rangeClosed(first, last)
                        .mapToObj(number -> ListingFinding.newBuilder()
                                .setIp(network + number)
                                .setSubscriberId("user" + number)
                                .setVerdict("ON_TIME")
                                .setReported(number <= lastReported)
                                .build())
                        .toList();
            }

            @Override
            List<ListingFinding> scanWaiting() {
                return List.of();
            }

            @Override
            List<ListingFinding> send(Action action, List<ListingEntry> entries) {
                return entries.stream()
                        .map(entry -> ListingFinding.newBuilder()
                                .setIp(entry.getIp())
                                .setSubscriberId(entry.getSubscriberId())
                                .setVerdict("AGREED")
                                .build())
                        .toList();
            }
        };
    }
}
