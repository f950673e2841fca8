/**
 * Range-based set reconciliation (A. Meyer, arXiv 2212.13567). It finds the rows in which two replicas differ by
 * comparing the count and digest of key ranges, and splits each differing range into sixteen subranges. The package
 * uses no threads or clocks, and its only I/O is reading the supplied rows. Its objects are not thread-safe.
 */
@NullMarked
package io.nexus.crdt.repair;

import org.jspecify.annotations.NullMarked;
