package io.nexus.server.radius;

import io.nexus.server.config.InterimInterval;
import io.nexus.server.config.NetmaskMeaning;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LoginPolicy;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options that the RADIUS server's configuration sets for a login.
 *
 * @param poolIds pools and pool groups, of which the first counts for each attribute; empty for those of the realm's
 *     ISP
 * @param space the address space of static addresses; empty for that of the login's pools
 * @param acceptsUnmanaged a user without pools is admitted untouched instead of refused
 * @param rejectsSecondLine null for the ISP's policy
 * @param admitsPartial null for the ISP's policy
 * @param isStaticOnly the login gets no address from a pool, but its static addresses and routes are checked
 */
public record LoginOptions(
        List<String> poolIds,
        String space,
        boolean acceptsUnmanaged,
        boolean sendsClass,
        @Nullable Boolean rejectsSecondLine,
        @Nullable Boolean admitsPartial,
        InterimInterval interval,
        NetmaskMeaning netmask,
        boolean isStaticOnly) {
    public LoginOptions {
        poolIds = List.copyOf(poolIds);
    }

    LoginPolicy policy(@Nullable IspSpec isp) {
        LoginPolicy ofIsp = isp == null ? LoginPolicy.DEFAULT : isp.loginPolicy();
        return new LoginPolicy(
                rejectsSecondLine == null ? ofIsp.rejectSecondLine() : rejectsSecondLine,
                admitsPartial == null ? ofIsp.admitPartial() : admitsPartial,
                false);
    }
}
