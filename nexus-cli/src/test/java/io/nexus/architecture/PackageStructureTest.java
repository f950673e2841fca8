package io.nexus.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.nexus.api.common.concurrent.Threads;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;

/** The package layout that docs/design/architecture.md describes. */
@AnalyzeClasses(packages = "io.nexus", importOptions = MainClasses.class)
class PackageStructureTest {
    /** The packages directly under io.nexus.api. Each may use only itself and those before it. */
    private static final List<String> SERVER_LAYERS = List.of(
            "v1",
            "client",
            "error",
            "metrics",
            "common",
            "tls",
            "consensus",
            "peer",
            "raft",
            "cluster",
            "config",
            "replication",
            "service",
            "access",
            "admin",
            "mapping",
            "watch",
            "transport",
            "node");

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.nexus.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule onlyThreadsCreatesServerThreads = noClasses()
            .that(resideInAPackage("io.nexus.api..").and(DescribedPredicate.not(resideInAPackage("..api.client.."))))
            .and()
            .doNotBelongToAnyOf(Threads.class)
            .should()
            .callConstructorWhere(DescribedPredicate.describe(
                    "it creates a thread or a thread pool",
                    (JavaConstructorCall call) -> call.getTargetOwner().isAssignableTo(Thread.class)
                            || call.getTargetOwner().isAssignableTo(ThreadPoolExecutor.class)))
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Executors.class);

    /** On two cores, that executor starts a thread for each task. With more, it is a pool that the whole JVM shares. */
    @ArchTest
    static final ArchRule serverAvoidsTheDefaultAsyncExecutor = noClasses()
            .that()
            .resideInAnyPackage("io.nexus.api..", "io.nexus.statemachine..")
            .should()
            .accessTargetWhere(
                    DescribedPredicate.describe("it omits a future's executor", PackageStructureTest::omitsExecutor));

    private static boolean omitsExecutor(JavaAccess<?> access) {
        return access.getTargetOwner().isAssignableTo(CompletionStage.class)
                && (access.getName().endsWith("Async") || access.getName().endsWith("Executor"))
                && !access.getTarget().getFullName().endsWith("java.util.concurrent.Executor)");
    }

    @ArchTest
    static final ArchRule exceptionsAreNamedAsSuch =
            classes().that().areAssignableTo(Exception.class).should().haveSimpleNameEndingWith("Exception");

    @ArchTest
    static void serverPackagesUseOnlyLowerLayers(JavaClasses all) {
        for (JavaClass origin : all.that(resideInAPackage("io.nexus.api.."))) {
            assertThat(SERVER_LAYERS).as("the layer of %s", origin).contains(layer(origin));
            List<String> allowed = SERVER_LAYERS.subList(0, SERVER_LAYERS.indexOf(layer(origin)) + 1);
            assertThat(origin.getDirectDependenciesFromSelf())
                    .filteredOn(use -> use.getTargetClass().getPackageName().startsWith("io.nexus.api."))
                    .filteredOn(use -> !allowed.contains(layer(use.getTargetClass())))
                    .isEmpty();
        }
    }

    private static String layer(JavaClass type) {
        return type.getPackageName().split("\\.", -1)[3];
    }
}
