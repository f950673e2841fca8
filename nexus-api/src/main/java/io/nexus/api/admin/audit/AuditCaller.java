package io.nexus.api.admin.audit;

import io.nexus.api.error.Problem;
import org.jspecify.annotations.Nullable;

/** Who asked for an audit. Called on the audit's threads, one at a time. */
interface AuditCaller<T> {
    void answered(T answer);

    /**
     * The last call.
     *
     * @param failure null: all answers were given
     */
    void ended(@Nullable Problem failure);
}
