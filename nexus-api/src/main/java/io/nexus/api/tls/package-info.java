/** Certificates, keys and the TLS settings of a node's four ports. */
@NullMarked
package io.nexus.api.tls;

import org.jspecify.annotations.NullMarked;
