package io.nexus.api.service;

import io.nexus.statemachine.model.Prefix;

/**
 * Who had an address at some moment of a time span.
 *
 * @param address full-length address, or a prefix inside of what was handed out
 * @param toMillis after fromMillis; a moment of the span is before it
 */
public record HistoryQuery(String space, Prefix address, long fromMillis, long toMillis) {}
