package io.nexus.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Set;

/** Keeps main code off the method names that stable types retain only for compatibility. */
@AnalyzeClasses(packages = "io.nexus", importOptions = MainClasses.class)
class StandardNamesTest {
    private static final Set<String> OLD_NAMES = Set.of("owner", "causalLength", "seats", "isLone", "standing");

    @ArchTest
    static final ArchRule mainCodeUsesTheStandardNames = noClasses()
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "another class's method has an old name", StandardNamesTest::usesOldName))
            .because("holder(), generation(), voters(segment), isSingleReplica and membershipState replace them");

    private static boolean usesOldName(JavaAccess<?> access) {
        JavaClass target = access.getTargetOwner();
        return OLD_NAMES.contains(access.getName())
                && target.getPackageName().startsWith("io.nexus.statemachine")
                && !target.equals(access.getOriginOwner());
    }
}
