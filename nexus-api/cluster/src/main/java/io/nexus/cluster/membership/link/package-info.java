/**
 * Finds the broken network links between running nodes, and decides which voter should lead a Raft group so that as many nodes as
 * possible can still serve it.
 */
@NullMarked
package io.nexus.cluster.membership.link;

import org.jspecify.annotations.NullMarked;
