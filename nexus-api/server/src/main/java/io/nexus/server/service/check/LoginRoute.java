package io.nexus.server.service.check;

import io.nexus.statemachine.model.IspSpec;
import java.util.List;

/**
 * The pools and pool groups from which one set of RADIUS logins gets its addresses: the logins of an ISP's realm, or those of an
 * entry in the clients file that names its own pools.
 *
 * @param realm empty for an entry of the clients file, and for an ISP that no login reaches
 */
public record LoginRoute(String name, boolean isIsp, String realm, List<String> poolIds) {

    public static LoginRoute of(IspSpec isp) {
        return new LoginRoute(isp.id(), true, isp.realm(), isp.pools());
    }

    /** Leaves out each pool id that names attributes, because such an id depends on the packet. */
    public static LoginRoute ofClient(String name, List<String> poolIds) {
        return new LoginRoute(
                name,
                false,
                "",
                poolIds.stream().filter(id -> !id.contains("{")).toList());
    }

    boolean hasLogins() {
        return !poolIds.isEmpty() && !(isIsp && realm.isEmpty());
    }

    String description() {
        return (isIsp ? "ISP " : "RADIUS client ") + name;
    }
}
