/** The consistent hash ring and the balanced assignment of segments to nodes. All classes are pure. */
@NullMarked
package io.nexus.api.cluster.ring;

import org.jspecify.annotations.NullMarked;
