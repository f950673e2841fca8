package io.nexus.cluster.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents one replaceable certificate to every peer.
 *
 * <p>A handshake asks for an alias, a chain and a key in separate calls. Each certificate therefore has its own alias,
 * and the previous one remains available, so that a reload between the calls cannot mix two certificates. A new alias
 * also bypasses any cache of key material in the TLS provider.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {
    private record Keys(long generation, KeyAndChain current, KeyAndChain previous) {
        String alias() {
            return Long.toString(generation);
        }

        KeyAndChain byAlias(String alias) {
            return alias.equals(alias()) ? current : previous;
        }
    }

    private volatile Keys keys;

    ReloadingKeyManager(KeyAndChain initial) {
        this.keys = new Keys(0, initial, initial);
    }

    synchronized void replace(KeyAndChain next) {
        keys = new Keys(keys.generation() + 1, next, keys.current());
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return keys.byAlias(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return keys.byAlias(alias).key();
    }

    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {keys.alias()};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {keys.alias()};
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return keys.alias();
    }

    @Override
    public String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return keys.alias();
    }

    @Override
    public String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return keys.alias();
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return keys.alias();
    }
}
