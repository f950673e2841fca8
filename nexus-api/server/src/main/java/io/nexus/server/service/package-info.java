/**
 * Request types, validation and idempotency that all services share. Services do not depend on the gRPC or HTTP server.
 */
@NullMarked
package io.nexus.server.service;

import org.jspecify.annotations.NullMarked;
