/** Thread, executor and future utilities that the server packages share. */
@NullMarked
package io.nexus.api.common.concurrent;

import org.jspecify.annotations.NullMarked;
