/** Certificates, keys and the TLS settings of a node's four ports. */
@NullMarked
package io.nexus.cluster.tls;

import org.jspecify.annotations.NullMarked;
