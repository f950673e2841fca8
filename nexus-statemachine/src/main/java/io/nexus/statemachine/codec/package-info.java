/**
 * The stored and wire formats of commands, outcomes and catalogue entries. The formats are compact and versioned, and
 * the decoders check all bounds against hostile input. The codecs are stateless and thread-safe; a reader or writer
 * belongs to one thread.
 */
@NullMarked
package io.nexus.statemachine.codec;

import org.jspecify.annotations.NullMarked;
