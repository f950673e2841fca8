package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The BNGs' session tables: which connection really uses which address. They are the judge of a run. */
final class SessionTables implements Observer {
    private final EventLoop loop;
    private final Map<String, AddressUse> current = new TreeMap<>();
    private final List<AddressUse> all = new ArrayList<>();

    SessionTables(EventLoop loop) {
        this.loop = loop;
    }

    /** Returns null if no connection uses the address. */
    @Nullable
    AddressUse useOf(String address) {
        return current.get(address);
    }

    /** Returns the uses of the pools' addresses. */
    Collection<AddressUse> current() {
        return current.values();
    }

    Stream<AddressUse> usesOf(Connection connection) {
        return connection.addresses().values().stream().map(current::get).filter(Objects::nonNull);
    }

    /** Includes the uses that have ended. */
    List<AddressUse> all() {
        return all;
    }

    void add(AddressUse use) {
        current.put(use.address, use);
        all.add(use);
    }

    @Override
    public void answered(Packet packet, Answer answer) {
        if (packet.isAccessRequest() || packet.isStop() || answer.isTransient()) {
            return;
        }
        for (String address : packet.addresses().values()) {
            AddressUse use = current.get(address);
            if (use != null && use.isReportedBy(packet)) {
                use.reportedMillis = Math.min(use.reportedMillis, loop.now());
            }
        }
    }

    @Override
    public void hungUp(Connection connection) {
        for (AddressUse use : usesOf(connection).toList()) {
            use.untilMillis = loop.now();
            current.remove(use.address);
        }
    }
}
