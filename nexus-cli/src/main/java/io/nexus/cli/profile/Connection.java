package io.nexus.cli.profile;

import io.nexus.api.client.ClientSecurity;
import java.util.List;

/**
 * The nodes and credentials that a command uses.
 *
 * @param description the security settings and their sources, for error messages
 */
public record Connection(List<String> servers, ClientSecurity security, String description) {}
