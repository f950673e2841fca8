/**
 * Watches the cluster's changes on any node, and fails over when that node ends the stream. Listener calls never
 * overlap and must not block.
 */
@NullMarked
package io.nexus.api.client.watch;

import org.jspecify.annotations.NullMarked;
