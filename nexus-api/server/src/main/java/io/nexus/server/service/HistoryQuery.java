package io.nexus.server.service;

import io.nexus.statemachine.model.Prefix;

/**
 * Asks for the holders of an address during a time range.
 *
 * @param address a full-length address, or a prefix inside an allocated prefix
 * @param fromMillis the start of the range, inclusive
 * @param toMillis the end of the range, exclusive
 */
public record HistoryQuery(String space, Prefix address, long fromMillis, long toMillis) {}
