/** The data directory and the durable identity of a node. */
@NullMarked
package io.nexus.cluster.membership.identity;

import org.jspecify.annotations.NullMarked;
