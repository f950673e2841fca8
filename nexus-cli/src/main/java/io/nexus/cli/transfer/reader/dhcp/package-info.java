/** Readers for the leases of DHCP and PPP servers: Kea, ISC dhcpd, RouterOS and accel-ppp. */
@NullMarked
package io.nexus.cli.transfer.reader.dhcp;

import org.jspecify.annotations.NullMarked;
