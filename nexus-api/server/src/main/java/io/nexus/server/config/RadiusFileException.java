package io.nexus.server.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports that the RADIUS clients file or a secret file is unusable. The message has a line for each error, and no secret. */
public final class RadiusFileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable List<RadiusClient> entries;

    RadiusFileException(List<String> errors, @Nullable List<RadiusClient> entries) {
        super(String.join("\n  ", errors));
        this.entries = entries;
    }

    /** Returns whether the same files may be usable later, because only host names failed to resolve. */
    public boolean isTemporary() {
        return entries != null;
    }

    /** Returns the file's entries, some with unresolved upstreams, or null unless the failure is temporary. */
    @Nullable
    List<RadiusClient> entries() {
        return entries;
    }
}
