package io.nexus.cli.system;

import org.junit.jupiter.api.Tag;

/** Repeats the outage with sessions that were stored at feature level 1, whose rows lack the fields of later levels. */
@Tag("release")
class OlderRadiusOutageSystemTest extends RadiusOutageSystemTest {
    @Override
    Release release() {
        return Release.atLevel(1);
    }
}
