/** Verifies that each address has one holder, that it is in the right pool and that lookups agree. Thread-safe. */
@NullMarked
package io.nexus.cli.bench.verify;

import org.jspecify.annotations.NullMarked;
