package io.nexus.api.transport.radius.simulation;

import org.jspecify.annotations.Nullable;

/** The context that all parts of one run share. */
record Run(EventLoop loop, Trace trace, Faults faults, Isp isp) {
    /** Draws whether a fault hits the packet. If it does, the packet's line counts as disturbed. */
    boolean injects(double rate, @Nullable Packet packet, Scenario fault) {
        if (packet == null || !loop.chance(rate)) {
            return false;
        }
        trace.reached(fault);
        if (packet.line() != null) {
            packet.line().disturb();
        }
        return true;
    }
}
