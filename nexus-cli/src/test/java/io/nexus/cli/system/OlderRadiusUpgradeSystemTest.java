package io.nexus.cli.system;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the sessions, Class values and FreeRADIUS configuration of each older release work after finalizing. */
@Tag("release")
@ParameterizedClass
@MethodSource(Release.OLDER)
class OlderRadiusUpgradeSystemTest extends RadiusUpgradeCases {}
