/** Request types, validation and idempotency that all services share. Services are independent of gRPC and HTTP. */
@NullMarked
package io.nexus.api.service;

import org.jspecify.annotations.NullMarked;
