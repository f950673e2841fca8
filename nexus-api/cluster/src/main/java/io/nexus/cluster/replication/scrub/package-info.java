/** Finds corrupt segment replicas by reading their rows and by comparing digests with other nodes. */
@NullMarked
package io.nexus.cluster.replication.scrub;

import org.jspecify.annotations.NullMarked;
