package io.nexus.statemachine.command;

/**
 * A command with its id. Within the deduplication window, an engine recognises the id of an allocation, a release or a
 * {@link DedupCommand.Once} and does not apply it again.
 */
public record Envelope(long commandId, Command command) {}
