/**
 * The servers and jobs of the RADIUS comparisons: logins over HTTP, and through FreeRADIUS with Nexus or PostgreSQL.
 */
@NullMarked
package io.nexus.cli.bench.rivals.login;

import org.jspecify.annotations.NullMarked;
