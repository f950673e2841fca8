package io.nexus.cli.apply;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListGroupsResponse;
import io.nexus.api.v1.ListIspsRequest;
import io.nexus.api.v1.ListIspsResponse;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListPoolsResponse;
import io.nexus.api.v1.ListReservationsRequest;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.command.option.NodeNames;
import io.nexus.cli.common.Responses;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.statemachine.model.SplitMarks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The pools, pool groups and ISPs of the cluster that the caller's credential may see, by id. All methods block. */
final class RunningConfig {
    final Map<String, RunningPool> pools = new TreeMap<>();
    final Map<String, Group> groups = new TreeMap<>();
    final Map<String, Isp> isps = new TreeMap<>();

    private final NexusClient client;
    private final Consistency consistency;
    private final Consumer<List<AsOf>> freshnessCheck;
    private @Nullable Map<String, String> nodes;

    /** @param freshnessCheck receives the age of the data in each response, and may throw */
    RunningConfig(NexusClient client, Consistency consistency, Consumer<List<AsOf>> freshnessCheck) {
        this.client = client;
        this.consistency = consistency;
        this.freshnessCheck = freshnessCheck;
        // An object refers only to older ones. This order therefore finds what each refers to, even while others create
        // objects.
        ListIspsResponse ispList = Responses.await(client.catalogue()
                .listIsps(
                        ListIspsRequest.newBuilder().setConsistency(consistency).build()));
        ListGroupsResponse groupList = Responses.await(client.catalogue()
                .listGroups(ListGroupsRequest.newBuilder()
                        .setConsistency(consistency)
                        .build()));
        ListPoolsResponse poolList = Responses.await(client.listPools(
                ListPoolsRequest.newBuilder().setConsistency(consistency).build()));
        freshnessCheck.accept(Stream.of(List.of(ispList.getAsOf()), groupList.getAsOfList(), poolList.getAsOfList())
                .flatMap(List::stream)
                .filter(position -> position.getSegment() == 0)
                .toList());
        ispList.getIspsList().forEach(isp -> isps.put(isp.getId(), isp));
        groupList.getGroupsList().forEach(group -> groups.put(group.getId(), group));
        poolList.getPoolsList().stream()
                .filter(pool -> !pool.getSpec().getId().equals(SplitMarks.MARKER))
                .forEach(pool -> pools.put(pool.getSpec().getId(), RunningPool.of(pool)));
    }

    RunningPool pool(String id) {
        return Objects.requireNonNull(pools.get(id), id);
    }

    /** Also true if the nodes are unknown; the cluster then checks the name itself. */
    boolean hasNode(String nameOrId) {
        if (nodes == null) {
            nodes = NodeNames.fetch(client).byId();
        }
        return nodes.isEmpty() || nodes.containsKey(nameOrId) || nodes.containsValue(nameOrId);
    }

    /** A reservation of the cluster, and whether the cluster has recorded that a pools file manages it. */
    record RunningReservation(ReservedRow row, boolean managedByFile) {}

    /** Returns the reservations of these pools in the same order, including the static addresses that follow the AAA server. */
    List<RunningReservation> reservations(List<String> poolIds) {
        List<ListReservationsResponse> responses = ParallelCalls.all(
                poolIds,
                id -> client.reservations()
                        .list(ListReservationsRequest.newBuilder()
                                .setPoolId(id)
                                .setConsistency(consistency)
                                .build()));
        List<RunningReservation> rows = new ArrayList<>();
        for (int i = 0; i < poolIds.size(); i++) {
            freshnessCheck.accept(responses.get(i).getAsOfList());
            for (Reservation reservation : responses.get(i).getReservationsList()) {
                rows.add(new RunningReservation(
                        ReservedRow.of(poolIds.get(i), reservation), reservation.getManagedByFile()));
            }
        }
        return rows;
    }

    /** Returns the allocation of each of these addresses that has one. */
    Map<ImportRow.Unit, Allocation> holders(List<ImportRow.Unit> addresses) {
        List<ImportRow.Unit> candidates = addresses.stream()
                .filter(address -> pools.containsKey(address.poolId())
                        && pool(address.poolId()).status().getAllocated() > 0
                        && pool(address.poolId()).owned().contains(address.prefix()))
                .toList();
        List<LookupResponse> responses = ParallelCalls.all(
                candidates,
                address -> client.lookupByIp(LookupByIPRequest.newBuilder()
                        .setIp(address.prefix().address())
                        .setSpace(pool(address.poolId()).owned().space())
                        .setConsistency(consistency)
                        .build()));
        Map<ImportRow.Unit, Allocation> holders = new HashMap<>();
        for (int i = 0; i < candidates.size(); i++) {
            if (responses.get(i).getAllocationsCount() > 0) {
                holders.put(candidates.get(i), responses.get(i).getAllocations(0));
            }
        }
        return holders;
    }
}
