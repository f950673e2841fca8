package io.nexus.server.radius.session;

import io.nexus.server.service.AllocationView;

/** A lease of a login and its source. */
public record GrantedLease(AllocationView view, LeaseSource source) {}
