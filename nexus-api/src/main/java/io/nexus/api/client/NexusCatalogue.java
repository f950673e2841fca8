package io.nexus.api.client;

import io.nexus.api.v1.CreateGroupRequest;
import io.nexus.api.v1.DeleteGroupRequest;
import io.nexus.api.v1.DeleteGroupResponse;
import io.nexus.api.v1.DeleteIspRequest;
import io.nexus.api.v1.DeleteIspResponse;
import io.nexus.api.v1.GetGroupRequest;
import io.nexus.api.v1.GetIspRequest;
import io.nexus.api.v1.GetIspResponse;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.GroupServiceGrpc;
import io.nexus.api.v1.IspServiceGrpc;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListGroupsResponse;
import io.nexus.api.v1.ListIspsRequest;
import io.nexus.api.v1.ListIspsResponse;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.api.v1.PutIspResponse;
import io.nexus.api.v1.UpdateGroupRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Manages pool groups and ISP configurations. A pool group's id can replace a pool id in all allocation calls.
 * Thread-safe. Timeouts, failures and threading are those of the {@link NexusClient} that returned this object, which
 * needs no closing.
 *
 * <p>An update that sets {@code if_revision} fails with VERSION_MISMATCH if the revision has changed. An update without
 * it overwrites unconditionally.
 */
public final class NexusCatalogue {
    private final NexusClient client;

    NexusCatalogue(NexusClient client) {
        this.client = client;
    }

    /* --------------- Pool groups --------------- */

    /**
     * Creates a pool group, which allocates from the first of its pools that is not full. Returns the existing group if
     * the id and pools match. Any other use of the id fails with ALREADY_EXISTS.
     */
    public CompletableFuture<Group> createGroup(String id, List<String> pools) {
        return createGroup(
                CreateGroupRequest.newBuilder().setId(id).addAllPools(pools).build());
    }

    /** Like {@link #createGroup(String, List)}, with all request fields. */
    public CompletableFuture<Group> createGroup(CreateGroupRequest request) {
        return client.ask(GroupServiceGrpc.getCreateGroupMethod(), request);
    }

    /** Returns a pool group with its pools and their utilization, from the responding node's replica. */
    public CompletableFuture<Group> getGroup(String id) {
        return getGroup(GetGroupRequest.newBuilder().setId(id).build());
    }

    /** Returns a pool group, at the consistency that the request specifies. */
    public CompletableFuture<Group> getGroup(GetGroupRequest request) {
        return client.read(GroupServiceGrpc.getGetGroupMethod(), request);
    }

    /** Lists the pool groups in id order, from the responding node's replica. */
    public CompletableFuture<ListGroupsResponse> listGroups() {
        return listGroups(ListGroupsRequest.getDefaultInstance());
    }

    /** Lists the pool groups, at the consistency that the request specifies. Unless the request names a page, it reads all pages. */
    public CompletableFuture<ListGroupsResponse> listGroups(ListGroupsRequest request) {
        return new PagedRead<>(client, GroupServiceGrpc.getListGroupsMethod())
                .all(request, PagedRead.CATALOGUE_PAGE_SIZE);
    }

    /** Replaces a group's list of pools. Subscribers keep their allocations, including those in removed pools. */
    public CompletableFuture<Group> updateGroup(UpdateGroupRequest request) {
        return client.ask(GroupServiceGrpc.getUpdateGroupMethod(), request);
    }

    /**
     * Deletes a pool group. Its pools and their allocations remain. The client does not retry after an unknown outcome.
     */
    public CompletableFuture<DeleteGroupResponse> deleteGroup(String id) {
        return deleteGroup(DeleteGroupRequest.newBuilder().setId(id).build());
    }

    /**
     * Deletes a pool group. The client does not retry after an unknown outcome; resend the request with the same
     * request id.
     */
    public CompletableFuture<DeleteGroupResponse> deleteGroup(DeleteGroupRequest request) {
        return client.writeAtMostOnce(GroupServiceGrpc.getDeleteGroupMethod(), request);
    }

    /* --------------- ISPs --------------- */

    /** Creates or replaces an ISP configuration. Login policies that are left empty keep their values. */
    public CompletableFuture<PutIspResponse> putIsp(PutIspRequest request) {
        return client.ask(IspServiceGrpc.getPutIspMethod(), request);
    }

    /** Returns an ISP configuration from the responding node's replica. The response reports its staleness. */
    public CompletableFuture<GetIspResponse> getIsp(String id) {
        return getIsp(GetIspRequest.newBuilder().setId(id).build());
    }

    /** Returns an ISP configuration, at the consistency that the request specifies. */
    public CompletableFuture<GetIspResponse> getIsp(GetIspRequest request) {
        return client.read(IspServiceGrpc.getGetIspMethod(), request);
    }

    /** Lists the ISP configurations in id order, from the responding node's replica. */
    public CompletableFuture<ListIspsResponse> listIsps() {
        return listIsps(ListIspsRequest.getDefaultInstance());
    }

    /** Lists the ISP configurations, at the consistency that the request specifies. Unless the request names a page, it reads all pages. */
    public CompletableFuture<ListIspsResponse> listIsps(ListIspsRequest request) {
        return new PagedRead<>(client, IspServiceGrpc.getListIspsMethod()).all(request, PagedRead.CATALOGUE_PAGE_SIZE);
    }

    /** Deletes an ISP configuration, but not its pools. Succeeds if the ISP does not exist. */
    public CompletableFuture<DeleteIspResponse> deleteIsp(DeleteIspRequest request) {
        return client.ask(IspServiceGrpc.getDeleteIspMethod(), request);
    }
}
