package io.nexus.cli.command.credential;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.CredentialInfo;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.command.option.ServerOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds settings of a new credential that are valid, but may be mistakes. */
final class CredentialWarnings {
    private CredentialWarnings() {}

    /** Returns the warnings. It reads the catalogue if the credential has limits. */
    static List<String> of(CredentialInfo credential, ServerOptions server) {
        List<String> warnings = new ArrayList<>();
        for (String network : credential.getNetworksList()) {
            if (network.endsWith("/0")) {
                warnings.add(
                        network + " gives the role " + credential.getRole() + " to every host that can reach a node.");
            }
        }
        try {
            checkPoolsAndSpaces(credential, server, warnings);
            checkIsps(credential, server, warnings);
        } catch (NexusClientException e) {
            warnings.add("Cannot check that the pools, address spaces and ISPs exist: " + e.getMessage());
        }
        return warnings;
    }

    private static void checkPoolsAndSpaces(CredentialInfo credential, ServerOptions server, List<String> warnings) {
        if (credential.getPoolsCount() + credential.getSpacesCount() == 0) {
            return;
        }
        Set<String> ids = new HashSet<>();
        Set<String> spaces = new HashSet<>();
        server.call(client -> client.listPools("")).getPoolsList().forEach(pool -> {
            PoolSpec spec = pool.getSpec();
            ids.add(spec.getId());
            spaces.add(spec.getSpace());
        });
        if (!ids.containsAll(credential.getPoolsList())) {
            server.call(client -> client.catalogue().listGroups())
                    .getGroupsList()
                    .forEach(group -> ids.add(group.getId()));
        }
        addMissing(credential.getPoolsList(), ids, "Pool or pool group ", " does not exist yet.", warnings);
        addMissing(credential.getSpacesList(), spaces, "Address space ", " has no pools yet.", warnings);
    }

    private static void checkIsps(CredentialInfo credential, ServerOptions server, List<String> warnings) {
        if (credential.getIspsCount() > 0) {
            Set<String> ids = new HashSet<>();
            server.call(client -> client.catalogue().listIsps()).getIspsList().forEach(isp -> ids.add(isp.getId()));
            addMissing(credential.getIspsList(), ids, "ISP ", " does not exist yet.", warnings);
        }
    }

    private static void addMissing(
            List<String> ids, Set<String> existing, String subject, String problem, List<String> warnings) {
        ids.stream().filter(id -> !existing.contains(id)).forEach(id -> warnings.add(subject + id + problem));
    }
}
