/** The consistent hash ring and the balanced assignment of segments to nodes. All classes are pure. */
@NullMarked
package io.nexus.cluster.membership.ring;

import org.jspecify.annotations.NullMarked;
