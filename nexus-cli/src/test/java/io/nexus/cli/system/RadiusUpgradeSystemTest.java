package io.nexus.cli.system;

import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Upgrades a node behind FreeRADIUS from the newest release. */
@ParameterizedClass
@MethodSource(Release.NEWEST)
class RadiusUpgradeSystemTest extends RadiusUpgradeCases {}
