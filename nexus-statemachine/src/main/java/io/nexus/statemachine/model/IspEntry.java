package io.nexus.statemachine.model;

/**
 * An ISP configuration as stored in the catalogue.
 *
 * @param revision starts at 1 and comes from a counter that all ISPs share, so a deleted and recreated ISP never
 *     repeats a revision
 */
public record IspEntry(IspSpec spec, int revision) {}
