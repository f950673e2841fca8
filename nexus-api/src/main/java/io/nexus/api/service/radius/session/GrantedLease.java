package io.nexus.api.service.radius.session;

import io.nexus.api.service.AllocationView;

/** A lease of a login and its source. */
public record GrantedLease(AllocationView view, LeaseSource source) {}
