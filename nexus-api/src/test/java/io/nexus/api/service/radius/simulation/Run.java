package io.nexus.api.service.radius.simulation;

import org.jspecify.annotations.Nullable;

/** The context that all parts of one run share. */
record Run(int featureLevel, EventLoop loop, Trace trace, Faults faults, Isp isp, Model model) {
    /** Draws whether a hazard occurs now. A run without the hazard draws nothing. */
    boolean meets(Hazard hazard, double probability) {
        return model.has(hazard) && loop.chance(probability);
    }

    /** Draws whether a fault hits the packet. If it does, the packet's line counts as disturbed. */
    boolean injects(double rate, @Nullable Packet packet, Scenario fault) {
        if (packet == null || !loop.chance(rate)) {
            return false;
        }
        trace.reached(fault);
        packet.disturbLine();
        return true;
    }
}
