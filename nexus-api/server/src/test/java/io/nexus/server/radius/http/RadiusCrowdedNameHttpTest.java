package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.storage.IndexRule;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the rules for lines under a name that has so many that they are searched by key. */
class RadiusCrowdedNameHttpTest extends RadiusSessionTestBase {
    private static final int LINES = 2 * IndexRule.CROWDED_ROWS;

    private final List<RadiusLine> lines = new ArrayList<>();

    private RadiusLine cpe(int number) {
        return line("cpe", number).query("pool_id=big,big6");
    }

    @BeforeEach
    void crowdTheName() {
        http.pool("big", "10.1.0.0/24", "\"ttl\":3600");
        http.pool("big6", "2001:db8:1::/48", "\"prefix\":56", "\"ttl\":3600");
        IntStream.range(0, LINES).forEach(number -> lines.add(cpe(number).up()));
    }

    @Test
    void everyLine_keepsItsOwnAddresses_alsoAfterARestart() {
        assertThat(lines).extracting(RadiusLine::ip).doesNotHaveDuplicates();
        for (int number = 0; number < LINES; number++) {
            if (number == LINES / 2) {
                http.cluster.router.reload();
            }
            RadiusLine redial = cpe(number).with(ID, "R" + number).login();
            assertThat(List.of(redial.ip(), redial.prefix()))
                    .containsExactly(lines.get(number).ip(), lines.get(number).prefix());
        }
    }

    @Test
    void stopThatNamesNoAddress_endsOnlyItsOwnLine_untilNoneIsLeft() {
        for (int number = 0; number < LINES; number++) {
            assertThat(lines.get(number).leased()).containsExactly(true, true);
            lines.get(number).report("Stop", "Framed-IP-Address", "", "Delegated-IPv6-Prefix", "");
            assertThat(lines.get(number).leased()).containsExactly(false, false);
        }
    }

    @Test
    void rejectedLogin_leavesNoLease() {
        line("a", 900).query("pool_id=pd").up();
        line("b", 901).query("pool_id=pd").up();

        assertThat(cpe(LINES).query("pool_id=big,pd").access().text("reason")).isEqualTo("POOL_EXHAUSTED");
        assertThat(http.cluster
                        .directory
                        .usage(http.cluster.directory.byId("big").instance())
                        .allocated())
                .isEqualTo(LINES);
    }

    @Test
    void oneLinePolicy_seesTheOtherLines() {
        assertThat(cpe(LINES).query("pool_id=big&second_line=reject").access().text("reason"))
                .isEqualTo("SUBSCRIBER_LIMIT");
    }
}
