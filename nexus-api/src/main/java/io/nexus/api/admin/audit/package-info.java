/** Verifies the invariants of each replica and compares the replicas of a segment. */
@NullMarked
package io.nexus.api.admin.audit;

import org.jspecify.annotations.NullMarked;
