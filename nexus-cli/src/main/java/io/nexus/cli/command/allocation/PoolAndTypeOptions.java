package io.nexus.cli.command.allocation;

import io.nexus.api.v1.AllocType;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The pool and the type of the allocation that {@code allocate} or {@code confirm} makes. */
final class PoolAndTypeOptions {
    enum Type {
        session,
        sticky,
        permanent
    }

    @Option(
            names = {"-p", "--pool"},
            required = true,
            paramLabel = "POOL",
            description = "Id of a pool or pool group.")
    String pool = "";

    @Option(names = "--type", paramLabel = "TYPE", description = "Allocation type: ${COMPLETION-CANDIDATES}.")
    @Nullable
    Type type;

    AllocType allocType() {
        return type == null
                ? AllocType.ALLOC_TYPE_UNSPECIFIED
                : AllocType.valueOf("ALLOC_TYPE_" + type.name().toUpperCase(Locale.ROOT));
    }
}
