package io.nexus.server.service.history;

import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.OptInStatus;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.rows.ReuseWaitRow;

/** Explains why an address without a lease waits for session tables, and who may have it meanwhile. */
final class ReuseWaitText {
    private ReuseWaitText() {}

    /** A limited caller learns neither the BNG nor a subscriber of another realm. */
    static String of(ReuseWaitRow wait, OptInStatus pool, Scope scope) {
        String user = wait.subscriber();
        String meanwhile = user.isEmpty()
                ? "nobody gets it, because its user is unknown"
                : "nobody but " + (scope.allowsRealm(Ids.realm(user)) ? user : "its last user") + " may get it";
        return "it waits until " + pool.tablesShow(scope.isUnlimited()) + " that it is unused, and until then "
                + meanwhile;
    }
}
