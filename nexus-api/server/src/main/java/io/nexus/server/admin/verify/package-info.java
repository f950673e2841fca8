/** Verifies the invariants of each replica and compares the replicas of a segment. */
@NullMarked
package io.nexus.server.admin.verify;

import org.jspecify.annotations.NullMarked;
