package io.nexus.crdt.records;

import java.util.UUID;

/** A node's report of its replica's state. */
public record Statement(UUID node, RecordState state) {}
