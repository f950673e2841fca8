/** The rules of the highest feature level that tie RADIUS logins and reports to leases. They read and write no rows. */
@NullMarked
package io.nexus.statemachine.allocator.session;

import org.jspecify.annotations.NullMarked;
