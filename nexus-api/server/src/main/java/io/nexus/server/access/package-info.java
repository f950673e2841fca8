/** Authentication, authorization, rate limits and the audit log, shared by the gRPC and HTTP ports. */
@NullMarked
package io.nexus.server.access;

import org.jspecify.annotations.NullMarked;
