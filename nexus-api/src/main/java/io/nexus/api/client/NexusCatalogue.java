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
 * Pool groups and ISP configurations. A group's id stands for a pool's in all calls about addresses. Calls, futures and
 * threads are those of {@link NexusClient}, to which this belongs; nothing of its own has to be closed.
 *
 * <p>A change that names the revision that it was made from ({@code if_revision}) is refused with VERSION_MISMATCH if
 * somebody else was faster. One that does not overwrites whatever there is.
 */
public final class NexusCatalogue {
    private final NexusClient client;

    NexusCatalogue(NexusClient client) {
        this.client = client;
    }

    /* --------------- groups --------------- */

    /**
     * Pools that serve in their order, the next when one is full. A group that exists with the same pools is answered as
     * it is.
     */
    public CompletableFuture<Group> createGroup(String id, List<String> pools) {
        return createGroup(
                CreateGroupRequest.newBuilder().setId(id).addAllPools(pools).build());
    }

    public CompletableFuture<Group> createGroup(CreateGroupRequest request) {
        return client.ask(GroupServiceGrpc.getCreateGroupMethod(), request);
    }

    /** With its pools and their use, as the node that answers knows them. */
    public CompletableFuture<Group> getGroup(String id) {
        return getGroup(GetGroupRequest.newBuilder().setId(id).build());
    }

    public CompletableFuture<Group> getGroup(GetGroupRequest request) {
        return client.read(GroupServiceGrpc.getGetGroupMethod(), request);
    }

    /** As the node that answers knows them, by id. */
    public CompletableFuture<ListGroupsResponse> listGroups() {
        return listGroups(ListGroupsRequest.getDefaultInstance());
    }

    public CompletableFuture<ListGroupsResponse> listGroups(ListGroupsRequest request) {
        return client.read(GroupServiceGrpc.getListGroupsMethod(), request);
    }

    /** Gives a group another list of pools. What subscribers have they keep, also in pools that are not in it any more. */
    public CompletableFuture<Group> updateGroup(UpdateGroupRequest request) {
        return client.ask(GroupServiceGrpc.getUpdateGroupMethod(), request);
    }

    /** Its pools stay, and so does what subscribers have. */
    public CompletableFuture<DeleteGroupResponse> deleteGroup(String id) {
        return deleteGroup(DeleteGroupRequest.newBuilder().setId(id).build());
    }

    /** Not retried automatically after an unknown outcome; send it again with the same request id. */
    public CompletableFuture<DeleteGroupResponse> deleteGroup(DeleteGroupRequest request) {
        return client.once(GroupServiceGrpc.getDeleteGroupMethod(), request);
    }

    /* --------------- ISPs --------------- */

    /** Writes all of an ISP's configuration, whether or not there was one. */
    public CompletableFuture<PutIspResponse> putIsp(PutIspRequest request) {
        return client.ask(IspServiceGrpc.getPutIspMethod(), request);
    }

    /** As the node that answers knows it; the answer says how old that may be. */
    public CompletableFuture<GetIspResponse> getIsp(String id) {
        return getIsp(GetIspRequest.newBuilder().setId(id).build());
    }

    public CompletableFuture<GetIspResponse> getIsp(GetIspRequest request) {
        return client.read(IspServiceGrpc.getGetIspMethod(), request);
    }

    /** As the node that answers knows them, by id. */
    public CompletableFuture<ListIspsResponse> listIsps() {
        return listIsps(ListIspsRequest.getDefaultInstance());
    }

    public CompletableFuture<ListIspsResponse> listIsps(ListIspsRequest request) {
        return client.read(IspServiceGrpc.getListIspsMethod(), request);
    }

    /** Its pools stay. Deleting what is not there is no error. */
    public CompletableFuture<DeleteIspResponse> deleteIsp(DeleteIspRequest request) {
        return client.ask(IspServiceGrpc.getDeleteIspMethod(), request);
    }
}
