/**
 * Jazzer targets for the parsers and decoders. Each {@code *Fuzzer} class has one target, and fails on any exception
 * that its subject does not document. A target for a package-private parser is in that parser's package.
 */
package io.nexus.fuzz;
