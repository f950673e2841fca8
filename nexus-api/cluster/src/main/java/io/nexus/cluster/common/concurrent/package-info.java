/** Thread, executor, future and shutdown utilities that the server packages share. */
@NullMarked
package io.nexus.cluster.common.concurrent;

import org.jspecify.annotations.NullMarked;
