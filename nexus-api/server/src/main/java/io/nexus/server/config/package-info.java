/** Loads and validates a node's configuration from a YAML file and environment variables, once at startup. */
@NullMarked
package io.nexus.server.config;

import org.jspecify.annotations.NullMarked;
