package io.nexus.api.service.radius.session;

import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.statemachine.model.IspSpec;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The handling of logins and accounting that differs between feature levels. Thread-safe, never blocks. */
public interface SessionLogic {
    /**
     * What the RADIUS server and the ISP demand of a login.
     *
     * @param leaseSecondsMin the shortest lease that fits the ISP's own report interval
     * @param isp the ISP of the user's realm; null if there is none
     * @param takeovers the static addresses that the login may take from another line of its user name
     */
    record Policy(
            List<LeaseSource> sources,
            long leaseSecondsMin,
            boolean rejectsSecondLine,
            @Nullable IspSpec isp,
            Set<LeaseSource> takeovers) {}

    CompletableFuture<LoginTransaction> begin(RadiusPacket packet, Policy policy, CallContext context);

    /** Handles a Start, Interim-Update or Stop, whose addresses lie in the given address space. */
    CompletableFuture<Void> report(RadiusPacket packet, boolean isStop, String space, CallContext context);

    /** Handles an Accounting-On or Accounting-Off. */
    CompletableFuture<Void> restart(RadiusPacket packet, CallContext context);
}
