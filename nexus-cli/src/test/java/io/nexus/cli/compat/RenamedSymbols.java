package io.nexus.cli.compat;

import java.util.Map;

/**
 * Translates the Java names in a release's fixtures to today's. A fixture identifies a stored enum by its class and a kind
 * of row by its constant in {@code RowKeys}. A node stores neither name, so both may change, whereas a fixture never does.
 */
final class RenamedSymbols {
    /** The keys are the first words of fixture lines. */
    private static final Map<String, String> CURRENT_NAMES = Map.of(
            "io.nexus.statemachine.model.NodeStanding", "io.nexus.statemachine.model.MembershipState",
            "io.nexus.statemachine.model.SeatMove$Phase", "io.nexus.statemachine.model.ReplicaMove$Phase",
            "SEAT", "GROUP_BINDING");

    private RenamedSymbols() {}

    static String translate(String line) {
        String name = line.split(" ", 2)[0];
        return CURRENT_NAMES.getOrDefault(name, name) + line.substring(name.length());
    }
}
