package io.nexus.api.config;

import java.util.List;

/** Reports that the RADIUS clients file or a secret file is unusable. The message has a line for each error, and no secret. */
public final class RadiusFileException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isTemporary;

    RadiusFileException(List<String> errors, boolean isTemporary) {
        super(String.join("\n  ", errors));
        this.isTemporary = isTemporary;
    }

    /** Returns whether the same files may be usable later, because only host names failed to resolve. */
    public boolean isTemporary() {
        return isTemporary;
    }
}
