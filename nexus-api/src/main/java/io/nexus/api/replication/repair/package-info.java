/** Detects corrupt replicas and provides the parts of the repair protocol. */
@NullMarked
package io.nexus.api.replication.repair;

import org.jspecify.annotations.NullMarked;
