package io.nexus.cluster.raft;

import com.google.protobuf.ByteString;

/**
 * One entry of a Raft log, committed or not.
 *
 * @param batch the encoded batch of commands; empty for a configuration entry
 */
public record LogEntry(long term, long index, ByteString batch) {}
