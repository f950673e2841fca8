package io.nexus.server.radius.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.local.HttpFixture.Answer;
import io.nexus.statemachine.command.SessionCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whose leases an Accounting-On ends. */
final class RadiusRestartHttpTest extends RadiusSessionTestBase {

    private void restart(String... attributes) {
        http.cluster.passSeconds(2);
        Answer answer = RadiusLine.restart(http, attributes);
        assertThat(answer.status()).as(answer.body()).isEqualTo(204);
    }

    private RadiusLine lineAt(String name, String address, int number) {
        return line("user" + number, number).with("NAS-Identifier", name, "NAS-IP-Address", address);
    }

    private RadiusLine upAt(String name, String address, int number) {
        return lineAt(name, address, number).up();
    }

    @Test
    void sharedName_endsOnlyTheSendersLeases() {
        RadiusLine own = upAt("MikroTik", "192.0.2.1", 1);
        RadiusLine other = upAt("MikroTik", "192.0.2.2", 2);
        http.cluster.router.reload();

        restart("NAS-Identifier", "MikroTik", "NAS-IP-Address", "192.0.2.1");

        assertThat(own.leased()).containsExactly(false);
        assertThat(other.leased()).containsExactly(true);
    }

    @Test
    void oneAttribute_isEnough_ifItIsUnique() {
        RadiusLine first = upAt("bng-1", "192.0.2.1", 1);
        RadiusLine second = upAt("bng-2", "192.0.2.2", 2);

        restart("NAS-IP-Address", "192.0.2.1");
        assertThat(first.leased()).containsExactly(false);
        assertThat(second.leased()).containsExactly(true);

        restart("NAS-Identifier", "bng-2");
        assertThat(second.leased()).containsExactly(false);
    }

    @Test
    void ambiguousAttribute_endsNothing_alsoAcrossPools() {
        RadiusLine first = upAt("MikroTik", "192.0.2.1", 1);
        RadiusLine second = line("b", 2)
                .with("NAS-Identifier", "MikroTik", "NAS-IP-Address", "192.0.2.2")
                .query("pool_id=pd")
                .up();
        RadiusLine third = upAt("bng-3", "192.0.2.1", 3);

        restart("NAS-Identifier", "MikroTik");
        restart("NAS-IP-Address", "192.0.2.1");

        assertThat(List.of(first, second, third)).allMatch(line -> line.leased().equals(List.of(true)));
    }

    @Test
    void repetition_endsNothingThatBeganSince() {
        String[] packet = {"NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1", ID, "0"};
        restart(packet);
        http.cluster.passSeconds(1);
        RadiusLine line = line("jane", 1).up();

        restart(packet);
        http.cluster.passSeconds(900);
        restart("NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1", "Acct-Delay-Time", "905");
        assertThat(line.leased()).containsExactly(true);

        restart(packet);
        assertThat(line.leased()).as("another restart").containsExactly(false);
    }

    @Test
    void poolWithoutALeader_isFinishedByTheRepetition() {
        RadiusLine reachable = line("jane", 1).up();
        RadiusLine waiting = line("joe", 2).query("pool_id=pd").up();
        int away = http.cluster.directory.byId("pd").instance();
        http.cluster.router.fail(command -> command instanceof SessionCommand.FindBngs find && find.instance() == away);
        String[] packet = {"NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1"};
        http.cluster.passSeconds(2);

        assertThat(RadiusLine.restart(http, packet).status()).isEqualTo(503);
        assertThat(reachable.leased()).containsExactly(false);
        http.cluster.router.fail(command -> false);
        http.cluster.passSeconds(10);
        RadiusLine since = line("ann", 3).query("pool_id=pd").up();
        restart(packet);

        assertThat(waiting.leased()).containsExactly(false);
        assertThat(since.leased()).containsExactly(true);
    }

    @Test
    void deviceThatMoved_keepsItsLeaseWhenItsOldBngRestarts() {
        RadiusLine line = upAt("bng-1", "192.0.2.1", 1);
        line.with("NAS-Identifier", "bng-2", "NAS-IP-Address", "192.0.2.2", ID, "R1")
                .up();

        restart("NAS-Identifier", "bng-1", "NAS-IP-Address", "192.0.2.1");

        assertThat(line.leased()).containsExactly(true);
        assertThat(line.report("Stop").leased()).containsExactly(false);
    }

    @Test
    void leasesFromFeatureLevelZero_endOnlyOnceTheirBngIsKnown() {
        RadiusOldSessions old = new RadiusOldSessions(http.cluster);
        RadiusLine reported = old.upAtLevel0(lineAt("MikroTik", "192.0.2.1", 1), "v4", "10.0.0.2");
        RadiusLine other = old.upAtLevel0(lineAt("MikroTik", "192.0.2.2", 2), "v4", "10.0.0.3");
        reported.report("Interim-Update");

        restart("NAS-Identifier", "MikroTik", "NAS-IP-Address", "192.0.2.1");

        assertThat(reported.leased()).containsExactly(false);
        assertThat(other.leased()).containsExactly(true);
    }
}
