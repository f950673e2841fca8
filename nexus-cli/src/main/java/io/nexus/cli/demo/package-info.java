/**
 * The demonstration that {@code scripts/quickstart} runs on a local cluster. It runs on one thread, unless a class says
 * otherwise.
 */
@NullMarked
package io.nexus.cli.demo;

import org.jspecify.annotations.NullMarked;
