package io.nexus.server.simulation;

/** A subscriber's access line, on either protocol. The {@link Trace} groups its events by line. */
interface Line {}
