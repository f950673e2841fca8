/**
 * A node's persistent storage: each segment's rows and the position up to which they are complete. Only this package
 * uses RocksDB. Each segment has one writer and any number of readers.
 */
@NullMarked
package io.nexus.statemachine.storage;

import org.jspecify.annotations.NullMarked;
