package io.nexus.server.alert;

import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.statemachine.model.Bng;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses each BNG's <em>label</em>: the name or address that selects it in a command. Several BNGs can share a label. */
final class BngLabels {
    /** Explains {@link #syncCommand}. */
    static final String SYNC_ADVICE =
            "Compare the leases with the BNG's sessions; replace LIST_COMMAND with a command that prints those of that address space.";

    private final Map<String, Long> countByLabel;

    BngLabels(List<BngStatus> bngs) {
        countByLabel = bngs.stream()
                .flatMap(bng ->
                        bng.identities().stream().flatMap(BngLabels::candidates).distinct())
                .collect(Collectors.groupingBy(label -> label, Collectors.counting()));
    }

    /** Returns a label that no other BNG has. */
    Optional<String> unique(BngStatus bng) {
        return candidates(bng.identities().get(0))
                .filter(text -> countByLabel.getOrDefault(text, 0L) == 1)
                .findFirst();
    }

    String of(BngStatus bng) {
        Bng identity = bng.identities().get(0);
        return unique(bng).or(() -> candidates(identity).findFirst()).orElse(identity.source());
    }

    /** Returns the command that compares a BNG's session list with its leases, and changes nothing. */
    String syncCommand(BngStatus bng, String space) {
        String label = unique(bng).orElse(bng.identities().get(0).source());
        String command = Remedy.nexus("bng sync")
                .operand(label.isEmpty() ? "BNG" : label)
                .option("--space", space)
                .text();
        return command + (label.startsWith("-") ? " LIST_COMMAND" : " -- LIST_COMMAND");
    }

    private static Stream<String> candidates(Bng bng) {
        return Stream.of(bng.name(), bng.ipv4(), bng.ipv6()).filter(text -> !text.isEmpty());
    }
}
