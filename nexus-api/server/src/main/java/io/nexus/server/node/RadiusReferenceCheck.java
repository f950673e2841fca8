package io.nexus.server.node;

import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.statemachine.model.Credential;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the pools and credentials that the RADIUS clients file names but the cluster lacks. */
final class RadiusReferenceCheck {
    private static final int WARNINGS_MAX = 10;
    private static final String ADVICE =
            "; if you are restoring a backup, run `nexus restore BACKUP` first; otherwise create it, or correct the clients file";

    private RadiusReferenceCheck() {}

    /** Returns at most ten warnings. It skips a pool id that names attributes, because that depends on the packet. */
    static List<String> warnings(
            RadiusClients clients, Predicate<String> poolExists, List<Credential> credentials, long nowMillis) {
        Set<String> valid = credentials.stream()
                .filter(credential -> credential.revokedMillis() == 0
                        && (credential.expiresMillis() == 0 || nowMillis < credential.expiresMillis()))
                .map(Credential::name)
                .collect(Collectors.toSet());
        List<String> warnings = new ArrayList<>();
        for (RadiusClient client : clients.all()) {
            String entry = "the RADIUS client " + client.name() + " names the ";
            if (!client.credential().isEmpty() && !valid.contains(client.credential())) {
                warnings.add(entry + "credential " + client.credential() + ", which is missing, revoked or expired"
                        + ADVICE);
            }
            client.pools().stream()
                    .filter(id -> !id.contains("{") && !poolExists.test(id))
                    .forEach(id -> warnings.add(entry + "pool " + id + ", which does not exist" + ADVICE));
        }
        return warnings.subList(0, Math.min(warnings.size(), WARNINGS_MAX));
    }
}
