package io.nexus.cli.command.pool;

import static io.nexus.cli.common.Responses.await;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.TerminalText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Warns when a pool is taken off an ISP or a pool group while a BNG that synchronizes has addresses in it. If the BNG's key has the
 * pool only through that ISP or group, its calls still succeed, but no longer keep those addresses.
 */
final class PoolRemovalWarnings {
    private PoolRemovalWarnings() {}

    /**
     * Returns the warnings for a change of an ISP. Call this first, because the change may take the pools from the caller's scope.
     *
     * @param remaining the pools and pool groups that the ISP will have
     */
    static List<String> ofIsp(ServerOptions server, String id, List<String> remaining) {
        return read(
                server,
                "ISP " + id,
                remaining,
                client -> await(client.catalogue().listIsps()).getIspsList().stream()
                        .filter(isp -> isp.getId().equals(id))
                        .flatMap(isp -> isp.getPoolsList().stream())
                        .toList());
    }

    /** Like {@link #ofIsp}, for a pool group. */
    static List<String> ofGroup(ServerOptions server, String id, List<String> remaining) {
        return read(server, "group " + id, remaining, client -> List.of(id));
    }

    private static List<String> read(
            ServerOptions server, String owner, List<String> remaining, Function<NexusClient, List<String>> present) {
        try (NexusClient client = server.client(server.servers(), Duration.ZERO)) {
            List<Group> groups = await(client.catalogue().listGroups()).getGroupsList();
            Set<String> removed = withMembers(present.apply(client), groups);
            removed.removeAll(withMembers(remaining, groups));
            if (removed.isEmpty()) {
                return List.of();
            }
            List<String> warnings = new ArrayList<>();
            synchronizingBngs(client, removed)
                    .forEach((pool, names) -> warnings.add("pool " + pool + " has left "
                            + owner + ", but has sessions of BNGs that synchronize: "
                            + TerminalText.escape(String.join(", ", names))
                            + ". If their keys had the pool only through " + owner
                            + ", their calls no longer reach it,"
                            + " so those addresses stay blocked. In that case, put the pool back"
                            + " and drain it first."));
            return warnings;
        } catch (NexusClientException | CommandException e) {
            return List.of(); // the change itself reports a fault of the cluster
        }
    }

    private static Set<String> withMembers(List<String> ids, List<Group> groups) {
        Set<String> pools = new HashSet<>(ids);
        for (Group group : groups) {
            if (pools.remove(group.getId())) {
                pools.addAll(group.getPoolsList());
            }
        }
        return pools;
    }

    /** Returns the names of the BNGs by pool. Only a request for one BNG returns its pools. */
    private static Map<String, Set<String>> synchronizingBngs(NexusClient client, Set<String> pools) {
        Map<String, Set<String>> byPool = new TreeMap<>();
        for (BngStatus listed : synchronizing(client, "")) {
            String name = listed.getIdentities(0).getName();
            synchronizing(client, name).stream()
                    .flatMap(bng -> bng.getPoolsList().stream())
                    .filter(part -> pools.contains(part.getPoolId()) && part.getLeases() + part.getKept() > 0)
                    .forEach(part -> byPool.computeIfAbsent(part.getPoolId(), absent -> new TreeSet<>())
                            .add(name));
        }
        return byPool;
    }

    private static List<BngStatus> synchronizing(NexusClient client, String name) {
        ListBngsRequest request =
                ListBngsRequest.newBuilder().setNameOrAddress(name).build();
        return await(client.listBngs(request)).getBngsList().stream()
                .filter(BngStatus::getSynchronizes)
                .toList();
    }
}
