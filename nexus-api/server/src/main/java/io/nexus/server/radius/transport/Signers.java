package io.nexus.server.radius.transport;

import io.nexus.server.radius.transport.codec.PacketSigner;

/**
 * The signers of one request, which it keeps even if the clients file changes.
 *
 * @param client has the secret between the BNG and this node
 * @param upstream has the secret between this node and the AAA server
 */
record Signers(PacketSigner client, PacketSigner upstream) {}
