package io.nexus.server.access;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;

/** Extracts the common names of client certificates, and caches them because parsing costs more than a lookup. */
final class CommonNames {
    private static final int CACHED_MAX = 10_000;

    private final Map<X500Principal, String> cache = new ConcurrentHashMap<>();

    /** Returns the subject's common name, or an empty string unless it has exactly one. */
    String of(X509Certificate certificate) {
        X500Principal subject = certificate.getSubjectX500Principal();
        String name = cache.get(subject);
        if (name == null) {
            if (cache.size() >= CACHED_MAX) {
                cache.clear();
            }
            name = parse(subject);
            cache.put(subject, name);
        }
        return name;
    }

    private static String parse(X500Principal subject) {
        try {
            List<Object> names = new LdapName(subject.getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> part.getValue())
                            .toList();
            return names.size() == 1 && names.get(0) instanceof String name ? name : "";
        } catch (InvalidNameException e) {
            return "";
        }
    }
}
