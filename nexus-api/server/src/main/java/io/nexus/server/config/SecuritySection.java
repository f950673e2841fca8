package io.nexus.server.config;

import io.nexus.cluster.tls.TlsSettings;
import io.nexus.server.config.SecurityConfig.Authentication;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Interprets the keys of the {@code security} section together. A certificate turns everything on, and a combination
 * that would leave a node less protected than its operator expects is an error.
 */
final class SecuritySection {
    private static final String AUTO = "auto";

    private final Map<ConfigKey, Object> values;

    SecuritySection(Map<ConfigKey, Object> values) {
        this.values = values;
    }

    /** Adds a message to {@code errors} for each invalid combination of keys. */
    void check(List<String> errors) {
        requireTogether(errors, ConfigKey.TLS_CERT, ConfigKey.TLS_KEY, ConfigKey.TLS_CA);
        requireTogether(errors, ConfigKey.API_TLS_CERT, ConfigKey.API_TLS_KEY);
        if (Stream.of(ConfigKey.TLS_CERT, ConfigKey.TLS_KEY, ConfigKey.TLS_CA).noneMatch(this::isSet)) {
            Stream.of(
                            ConfigKey.API_TLS_CERT,
                            ConfigKey.CLIENT_CA,
                            ConfigKey.TLS_CRL,
                            ConfigKey.PEER_TLS,
                            ConfigKey.CLIENT_TLS)
                    .filter(this::isSet)
                    .forEach(key -> errors.add(key.path() + ": needs a certificate; set " + ConfigKey.TLS_CERT.path()));
        }
    }

    private void requireTogether(List<String> errors, ConfigKey... keys) {
        Stream.of(keys)
                .filter(this::isSet)
                .findFirst()
                .ifPresent(set -> Stream.of(keys)
                        .filter(key -> !isSet(key))
                        .forEach(key -> errors.add(key.path() + ": is required with " + set.path())));
    }

    SecurityConfig config() {
        TlsSettings tls = tls();
        List<String> adminKeyHashes = lowerCase(ConfigKey.ADMIN_KEY_HASHES);
        boolean isSecured = tls != null || !adminKeyHashes.isEmpty();
        Authentication authentication = choice(
                ConfigKey.AUTH, Authentication.class, isSecured ? Authentication.REQUIRE : Authentication.LOOPBACK);
        return new SecurityConfig(
                tls,
                authentication,
                adminKeyHashes,
                lowerCase(ConfigKey.ALLOWED_HOSTS),
                (Integer) value(ConfigKey.RATE_LIMIT),
                (Duration) value(ConfigKey.REVOCATION_WINDOW),
                auditLog(authentication));
    }

    private @Nullable TlsSettings tls() {
        if (!isSet(ConfigKey.TLS_CERT)) {
            return null;
        }
        var node = new TlsSettings.KeyFiles(file(ConfigKey.TLS_CERT), file(ConfigKey.TLS_KEY));
        return new TlsSettings(
                node,
                file(ConfigKey.TLS_CA),
                isSet(ConfigKey.API_TLS_CERT)
                        ? new TlsSettings.KeyFiles(file(ConfigKey.API_TLS_CERT), file(ConfigKey.API_TLS_KEY))
                        : node,
                file(isSet(ConfigKey.CLIENT_CA) ? ConfigKey.CLIENT_CA : ConfigKey.TLS_CA),
                isSet(ConfigKey.TLS_CRL) ? file(ConfigKey.TLS_CRL) : null,
                choice(ConfigKey.PEER_TLS, TlsSettings.PeerMode.class, TlsSettings.PeerMode.REQUIRE),
                choice(ConfigKey.CLIENT_TLS, TlsSettings.ClientMode.class, TlsSettings.ClientMode.REQUIRE));
    }

    private SecurityConfig.@Nullable AuditLog auditLog(Authentication authentication) {
        if (!isSet(ConfigKey.AUDIT_LOG)
                && (authentication == Authentication.OFF || authentication == Authentication.LOOPBACK)) {
            return null;
        }
        return new SecurityConfig.AuditLog(
                isSet(ConfigKey.AUDIT_LOG)
                        ? file(ConfigKey.AUDIT_LOG)
                        : file(ConfigKey.DATA_DIR).resolve("audit").resolve("audit.log"),
                (Long) value(ConfigKey.AUDIT_LOG_BYTES),
                (Integer) value(ConfigKey.AUDIT_LOG_FILES));
    }

    private boolean isSet(ConfigKey key) {
        return !value(key).toString().equals(key.defaultText());
    }

    private Path file(ConfigKey key) {
        return (Path) value(key);
    }

    private <E extends Enum<E>> E choice(ConfigKey key, Class<E> type, E automatic) {
        String text = (String) value(key);
        return text.equals(AUTO) ? automatic : Enum.valueOf(type, text.toUpperCase(Locale.ROOT));
    }

    private List<String> lowerCase(ConfigKey key) {
        return ((List<?>) value(key))
                .stream().map(text -> text.toString().toLowerCase(Locale.ROOT)).toList();
    }

    private Object value(ConfigKey key) {
        return Objects.requireNonNull(values.get(key));
    }
}
