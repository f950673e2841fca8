package io.nexus.server.service.directory;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import org.jspecify.annotations.Nullable;

/** An identity that has a {@link BngRow} in some pool, with the alias that the row records. */
public record BngLink(Bng identity, @Nullable Bng alias) {
    static BngLink of(BngRow row) {
        return new BngLink(row.bng(), row.alias());
    }
}
