/** Reads and writes the JSON bodies of the HTTP API. */
@NullMarked
package io.nexus.server.transport.http.json;

import org.jspecify.annotations.NullMarked;
