package io.nexus.cluster.raft;

import io.nexus.crdt.Token;
import io.nexus.statemachine.command.Outcome;

/** The outcome of an applied command, with its consistency token: a read at or past the token sees the effect. */
public record CommandResult(Outcome outcome, Token token) {}
