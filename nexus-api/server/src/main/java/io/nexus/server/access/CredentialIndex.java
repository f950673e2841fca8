package io.nexus.server.access;

import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Finds credentials by their names and verifiers, in one version of the credential list. Thread-safe. */
final class CredentialIndex {
    private static final int DEVICES_CACHED_MAX = 10_000;

    private final List<Credential> stored;
    private final Map<String, Credential> byName = new HashMap<>();
    private final Map<String, Credential> byKeyHash = new HashMap<>();
    private final Map<String, Credential> byCommonName = new HashMap<>();
    private final Map<Prefix, Credential> byNetwork = new HashMap<>();
    private final NavigableSet<Integer> networkLengths = new TreeSet<>(Comparator.reverseOrder());

    /** A wrong signature is tried against each of these, so they exclude revoked keys, whose number is far less limited. */
    private final List<Credential> signingKeys = new ArrayList<>();

    /** The key that signed each device's last request, which saves trying all signing keys. */
    private final Map<String, Credential> byDevice = new ConcurrentHashMap<>();

    /**
     * @param adminKeyHashes the keys from the configuration; a stored credential with the same hash overrides one
     */
    CredentialIndex(List<Credential> stored, List<String> adminKeyHashes) {
        this.stored = stored;
        adminKeyHashes.forEach(hash -> add(Credential.configuredAdmin(hash)));
        // A common name or a network can be granted again after its revocation, so the live credentials come last.
        stored.stream().filter(Credential::isRevoked).forEach(this::add);
        stored.stream().filter(credential -> !credential.isRevoked()).forEach(this::add);
    }

    private void add(Credential credential) {
        byName.put(credential.name(), credential);
        for (String verifier : credential.verifiers()) {
            switch (credential.kind()) {
                case API_KEY -> byKeyHash.put(verifier, credential);
                case SIGNING_KEY -> {
                    byKeyHash.put(verifier, credential);
                    if (!credential.isRevoked()) {
                        signingKeys.add(credential);
                    }
                }
                case CERTIFICATE -> byCommonName.put(verifier, credential);
                case NETWORK -> {
                    Prefix network = AddressText.parsePrefix(verifier).get();
                    byNetwork.put(network, credential);
                    networkLengths.add(network.length());
                }
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // CredentialSource returns the same list until a credential changes
    boolean isOf(List<Credential> credentials) {
        return stored == credentials;
    }

    @Nullable
    Credential byName(String name) {
        return byName.get(name);
    }

    @Nullable
    Credential byKeyHash(String hash) {
        return byKeyHash.get(hash);
    }

    @Nullable
    Credential byCommonName(String name) {
        return byCommonName.get(name);
    }

    @Nullable
    Credential bySignature(DeviceSignature signature) {
        Credential last = byDevice.get(signature.deviceId());
        if (last != null && signature.isSignedBy(last)) {
            return last;
        }
        for (Credential key : signingKeys) {
            if (signature.isSignedBy(key)) {
                if (byDevice.size() >= DEVICES_CACHED_MAX) {
                    byDevice.clear();
                }
                byDevice.put(signature.deviceId(), key);
                return key;
            }
        }
        return null;
    }

    /** Returns the valid credential with the longest prefix that contains the address. */
    @Nullable
    Credential byAddress(InetAddress source, long nowMillis) {
        ByteBuffer bytes = ByteBuffer.wrap(source.getAddress());
        Family family = bytes.remaining() == Integer.BYTES ? Family.IPV4 : Family.IPV6;
        long hi = family == Family.IPV4 ? 0 : bytes.getLong();
        long lo = family == Family.IPV4 ? Integer.toUnsignedLong(bytes.getInt()) : bytes.getLong();
        for (int length : networkLengths.tailSet(family.bits(), true)) {
            Credential credential = byNetwork.get(Prefix.masked(family, hi, lo, length));
            if (credential != null && !credential.isRevoked() && !credential.isExpired(nowMillis)) {
                return credential;
            }
        }
        return null;
    }

    /** Returns this index's version of a credential from an earlier index, or null if it is gone or was replaced. */
    @Nullable
    Credential current(Credential earlier) {
        String verifier = earlier.verifiers().get(0);
        Credential found = switch (earlier.kind()) {
            case API_KEY, SIGNING_KEY -> byKeyHash.get(verifier);
            case CERTIFICATE -> byCommonName.get(verifier);
            case NETWORK -> byNetwork.get(AddressText.parsePrefix(verifier).get());
        };
        return found != null && found.name().equals(earlier.name()) && found.createdMillis() == earlier.createdMillis()
                ? found
                : null;
    }
}
