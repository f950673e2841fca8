package io.nexus.server.alert;

import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.ShareRoom;
import io.nexus.statemachine.storage.NodeStore;
import java.util.Map;
import java.util.function.LongSupplier;

/** Caches the room in the ranges that another allocator hands out, because counting it reads the store. Thread-safe; blocks on disk. */
public final class OldShareRooms {
    private final ThrottledScan<Map<Integer, ShareRoom>> rooms;

    public OldShareRooms(NodeStore store, PoolDirectory pools, LongSupplier nanos) {
        this.rooms = new ThrottledScan<>(() -> ShareRoom.scanOld(store, pools), nanos);
    }

    /** Returns a recent result of {@link ShareRoom#scanOld}. */
    Map<Integer, ShareRoom> byInstance() {
        return rooms.get();
    }
}
