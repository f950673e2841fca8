/**
 * Starts and stops the server processes of the compared systems.
 */
@NullMarked
package io.nexus.cli.bench.rivals.process;

import org.jspecify.annotations.NullMarked;
