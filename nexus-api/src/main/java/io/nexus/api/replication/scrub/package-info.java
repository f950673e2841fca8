/** Finds corrupt segment replicas by reading their rows and by comparing digests with other nodes. */
@NullMarked
package io.nexus.api.replication.scrub;

import org.jspecify.annotations.NullMarked;
