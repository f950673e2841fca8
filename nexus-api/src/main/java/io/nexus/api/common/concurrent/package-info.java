/** Thread, executor, future and shutdown utilities that the server packages share. */
@NullMarked
package io.nexus.api.common.concurrent;

import org.jspecify.annotations.NullMarked;
