package io.nexus.crdt;

import org.jspecify.annotations.Nullable;

/**
 * A peer from which a stream can be followed.
 *
 * @param head the peer's last reported position, or null if unknown
 * @param member whether the peer is a voting replica of the segment, which makes its branch authoritative
 */
public record Upstream(String peer, @Nullable Cursor head, boolean member) {}
