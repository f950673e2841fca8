package io.nexus.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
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
import io.nexus.cluster.common.concurrent.Threads;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;

/** The package layout that docs/design/architecture.md describes. */
@AnalyzeClasses(packages = "io.nexus", importOptions = MainClasses.class)
class PackageStructureTest {
    /** The top packages of the modules nexus-api, nexus-cluster and nexus-server. Each may use only itself and those before it. */
    private static final List<String> LAYERS = List.of(
            "api.v1",
            "api.client",
            "cluster.error",
            "cluster.metrics",
            "cluster.common",
            "cluster.tls",
            "cluster.peer",
            "cluster.raft",
            "cluster.membership",
            "cluster.replication",
            "server.config",
            "server.service",
            "server.access",
            "server.radius",
            "server.alert",
            "server.admin",
            "server.mapping",
            "server.watch",
            "server.transport",
            "server.node");

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.nexus.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule onlyThreadsCreatesServerThreads = noClasses()
            .that(resideInAnyPackage("io.nexus.cluster..", "io.nexus.server.."))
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
            .resideInAnyPackage("io.nexus.api..", "io.nexus.cluster..", "io.nexus.server..", "io.nexus.statemachine..")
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
        DescribedPredicate<JavaClass> layered =
                resideInAnyPackage("io.nexus.api..", "io.nexus.cluster..", "io.nexus.server..");
        for (JavaClass origin : all.that(layered)) {
            assertThat(LAYERS).as("the layer of %s", origin).contains(layer(origin));
            List<String> allowed = LAYERS.subList(0, LAYERS.indexOf(layer(origin)) + 1);
            assertThat(origin.getDirectDependenciesFromSelf())
                    .filteredOn(use -> layered.test(use.getTargetClass()))
                    .filteredOn(use -> !allowed.contains(layer(use.getTargetClass())))
                    .isEmpty();
        }
    }

    private static String layer(JavaClass type) {
        String[] names = type.getPackageName().split("\\.", -1);
        return names[2] + "." + names[3];
    }
}
