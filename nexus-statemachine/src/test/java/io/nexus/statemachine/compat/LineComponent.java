package io.nexus.statemachine.compat;

import io.nexus.statemachine.model.AccessLine;
import java.util.List;

/** Names the elements of {@link AccessLine#components}, in their order. */
enum LineComponent {
    MAC,
    CIRCUIT,
    REMOTE,
    CALLER,
    PORT_ID,
    NAS_PORT,
    IMSI,
    BEARER,
    ENDPOINT;

    static final List<LineComponent> ALL = List.of(values());

    long of(AccessLine line) {
        return line.components()[ALL.indexOf(this)];
    }

    AccessLine replace(AccessLine line, long value) {
        long[] c = line.components();
        c[ALL.indexOf(this)] = value;
        return new AccessLine(c[0], c[1], c[2], c[3], c[4], c[5], c[6], c[7], c[8]);
    }
}
