package io.nexus.statemachine.ratis;

import io.nexus.statemachine.command.Batch;
import java.nio.ByteBuffer;

/** Decodes a batch from its Raft log entry, or throws if the bytes are not a valid batch. Thread-safe. */
@FunctionalInterface
public interface BatchDecoder {
    Batch decode(ByteBuffer bytes);
}
