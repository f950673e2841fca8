package io.nexus.server.config;

import io.nexus.server.radius.transport.codec.AttributeDictionary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Builds RADIUS clients from the text of their files. */
public final class ClientsFiles {
    private ClientsFiles() {}

    /**
     * Writes and reads a clients file with one entry, named {@code bngs}.
     *
     * @param keys such as {@code networks: 10.0.0.1, mode: shadow}
     * @param secrets the contents of the secret files by the keys that name them
     */
    public static RadiusClients oneEntry(Path dir, String keys, Map<String, String> secrets) throws IOException {
        StringBuilder entry = new StringBuilder("- {name: bngs, " + keys);
        for (Map.Entry<String, String> secret : secrets.entrySet()) {
            Files.writeString(dir.resolve(secret.getKey()), secret.getValue());
            entry.append(", %1$s: %1$s".formatted(secret.getKey()));
        }
        Path file = Files.writeString(dir.resolve("radius.yaml"), entry + "}");
        return RadiusClientsFile.read(
                new RadiusConfig(null, new HostPort("127.0.0.1", 1813), file, ""), AttributeDictionary.names());
    }
}
