/** Readers for the leases of DHCP servers: Kea, ISC dhcpd and RouterOS. */
@NullMarked
package io.nexus.cli.transfer.reader.dhcp;

import org.jspecify.annotations.NullMarked;
