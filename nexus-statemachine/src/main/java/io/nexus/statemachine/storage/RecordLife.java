package io.nexus.statemachine.storage;

/**
 * The state in which a node's last run left its records.
 *
 * @param incarnation the writer incarnation of that run, or 0 if there was none
 * @param clean false after a crash, which may have lost non-durable commits
 * @param whole false until the initial transfer of all records has completed
 */
public record RecordLife(long incarnation, boolean clean, boolean whole) {}
