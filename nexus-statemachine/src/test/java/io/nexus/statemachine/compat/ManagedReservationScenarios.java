package io.nexus.statemachine.compat;

import static io.nexus.statemachine.compat.Scenario.POOL;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.StaticCommand;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.StaticOrigin;
import java.util.List;
import java.util.stream.Stream;

/** The {@link Scenario}s for reservations that a pools file manages. */
final class ManagedReservationScenarios {
    private ManagedReservationScenarios() {}

    static Stream<CommandLog> logs() {
        return Scenario.logs("managed-reservation", ManagedReservationScenarios::reserveAndPrune);
    }

    /** The claimant's last reservation decides whether the conditional removal has an effect. */
    private static void reserveAndPrune(Scenario s) {
        Prefix address = s.session().addresses.get(0);
        Command byApi = new Command.Reserve(POOL, address, Claimant.subscriber("jane"));
        Command byFile = new Command.Reserve(POOL, address, Claimant.subscriber("jane"), true);
        Command asStatic = new StaticCommand.Add(POOL, address, "jane", StaticOrigin.FILE);
        Command forOther = new Command.Reserve(POOL, address, Claimant.subscriber("joe"));
        s.script().apply(s.oneOf(List.of(byFile, byApi, asStatic)));
        s.tickAfter(1);
        s.script().apply(s.oneOf(List.of(byFile, byApi, asStatic, forOther)));
        s.tickAfter(1);
        s.script().accept(new Command.Unreserve(POOL, address, true));
    }
}
