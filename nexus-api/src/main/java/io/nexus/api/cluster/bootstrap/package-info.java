/** Brings a node into a cluster: initial bootstrap, join, and replacement of a node that lost its disk. */
@NullMarked
package io.nexus.api.cluster.bootstrap;

import org.jspecify.annotations.NullMarked;
