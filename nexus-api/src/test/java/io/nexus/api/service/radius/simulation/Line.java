package io.nexus.api.service.radius.simulation;

/** A subscriber's access line, on either protocol. The {@link Trace} groups its events by line. */
interface Line {}
