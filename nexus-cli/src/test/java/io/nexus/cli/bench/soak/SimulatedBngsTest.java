package io.nexus.cli.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.bench.verify.Verification;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SimulatedBngsTest {
    private final AddressPlan plan = new AddressPlan(4, 2, 1);
    private final Verification verification = new Verification();
    private final List<RadiusMessage> requests = new ArrayList<>();
    private final SimulatedBngs bngs = new SimulatedBngs(plan, this::acceptWithOneAddress, verification);

    @Test
    void addressOfARunningSessionIsAViolation() {
        bngs.logIn(0).join();
        bngs.logIn(1).join();
        assertThat(verification.firstViolations())
                .singleElement()
                .asString()
                .startsWith("10.0.0.0 was allocated to both");
    }

    @Test
    void stopAndBngRestartFreeTheAddress() throws InterruptedException {
        bngs.logIn(0).join();
        bngs.takeTurn(0);
        bngs.powerOff(0);
        bngs.takeTurn(2);
        bngs.logIn(1).join();
        assertThat(verification.responses()).isEqualTo(3);
        assertThat(verification.violations()).isZero();
        assertThat(bngs.online()).isEqualTo(1);
    }

    @Test
    void interimUpdateRepeatsTheAddressAndClass() {
        bngs.logIn(1).join();
        bngs.takeTurn(1);
        assertThat(requests.get(2).attributes())
                .containsAll(granted())
                .contains(Attribute.integer(Attribute.ACCT_STATUS_TYPE, 3));
    }

    @Test
    void millionExistingAddressesAreDistinctAndInTheirPools() {
        AddressPlan full = new AddressPlan(1_000_000, 20, 48);
        BitSet used = new BitSet();
        IntStream.range(0, full.lines())
                .filter(line -> full.isInPoolOf(line, full.existingAddress(line)))
                .forEach(line -> used.set(full.index(full.existingAddress(line))));
        assertThat(used.cardinality()).isEqualTo(full.lines());
    }

    private List<Attribute> granted() {
        return List.of(
                Attribute.integer(Attribute.FRAMED_IP_ADDRESS, (int) plan.existingAddress(0)),
                Attribute.text(Attribute.CLASS, "class"));
    }

    private CompletableFuture<Optional<RadiusMessage>> acceptWithOneAddress(int bng, RadiusMessage request) {
        requests.add(request);
        return CompletableFuture.completedFuture(
                Optional.of(new RadiusMessage(RadiusMessage.ACCESS_ACCEPT, 0, granted())));
    }
}
