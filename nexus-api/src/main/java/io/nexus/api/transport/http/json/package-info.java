/** Reads and writes the JSON bodies of the HTTP API. */
@NullMarked
package io.nexus.api.transport.http.json;

import org.jspecify.annotations.NullMarked;
