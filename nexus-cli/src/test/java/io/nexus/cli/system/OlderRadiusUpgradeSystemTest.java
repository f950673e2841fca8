package io.nexus.cli.system;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Upgrades a node behind FreeRADIUS from each older release. */
@Tag("release")
@ParameterizedClass
@MethodSource(Release.OLDER)
class OlderRadiusUpgradeSystemTest extends RadiusUpgradeCases {}
