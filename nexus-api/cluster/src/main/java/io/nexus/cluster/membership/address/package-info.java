/** Lets a node change its network addresses and keeps the channels to its peers current. */
@NullMarked
package io.nexus.cluster.membership.address;

import org.jspecify.annotations.NullMarked;
