/**
 * Records cluster events and refused logins. Each node keeps its own in a <em>journal</em>, outside Raft, and a request
 * merges the journals of all nodes.
 */
@NullMarked
package io.nexus.server.service.events;

import org.jspecify.annotations.NullMarked;
