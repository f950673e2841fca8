package io.nexus.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaConstructorCall;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.access.AccessControl;
import io.nexus.server.radius.session.SessionRecordCloser;
import io.nexus.server.radius.session.WatchedSessionRecords;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CallContextFactory;
import io.nexus.server.service.allocation.BindingSweeper;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.server.service.pool.ExposedGatewayMonitor;
import io.nexus.server.service.pool.LostWriteAlarm;
import io.nexus.server.service.pool.ShrinkMonitor;
import io.nexus.statemachine.command.Command;

/** Keeps a request from reaching pools by any way other than the {@link CallContext} that access control gives it. */
@AnalyzeClasses(packages = "io.nexus", importOptions = MainClasses.class)
class CallContextRulesTest {
    private static final DescribedPredicate<JavaClass> SERVICES = DescribedPredicate.describe(
            "have a method that takes a CallContext",
            type -> type.getMethods().stream()
                    .flatMap(method -> method.getRawParameterTypes().stream())
                    .anyMatch(parameter -> parameter.isEquivalentTo(CallContext.class)));

    private static final DescribedPredicate<JavaClass> RESTRICTED_BY_SCOPE = JavaClass.Predicates.assignableTo(
                    PoolResolver.class)
            .or(JavaClass.Predicates.assignableTo(PoolDirectory.class))
            .or(JavaClass.Predicates.assignableTo(CommandIds.class));

    /** The classes after AccessControl are the node's internal tasks. */
    private static final DescribedPredicate<JavaClass> CREATE_CONTEXTS = belongToAnyOf(
            CallContextFactory.class,
            CallContext.class,
            AccessControl.class,
            LostWriteAlarm.class,
            ShrinkMonitor.class,
            ExposedGatewayMonitor.class,
            SessionRecordCloser.class,
            WatchedSessionRecords.class);

    @ArchTest
    static final ArchRule servicesHoldNothingUnrestricted =
            noFields().that().areDeclaredInClassesThat(SERVICES).should().haveRawType(RESTRICTED_BY_SCOPE);

    @ArchTest
    static final ArchRule onlyContextsHoldAResolver = noFields()
            .that()
            .areDeclaredInClassesThat(DescribedPredicate.not(belongToAnyOf(CallContext.class)))
            .should()
            .haveRawType(JavaClass.Predicates.assignableTo(PoolResolver.class));

    @ArchTest
    static final ArchRule onlyAccessControlAndInternalTasksCreateContexts = noClasses()
            .that(DescribedPredicate.not(CREATE_CONTEXTS))
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "it creates a context",
                    (JavaMethodCall call) -> call.getTargetOwner().isEquivalentTo(CallContextFactory.class)))
            .orShould()
            .callConstructorWhere(DescribedPredicate.describe(
                    "it creates a context",
                    (JavaConstructorCall call) -> call.getTargetOwner().isEquivalentTo(CallContext.class)));

    /** A command that is submitted with a bare deadline has no author, so no leader would check its credential. */
    @ArchTest
    static final ArchRule servicesSubmitWithTheirContext = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.nexus.server.service..",
                    "io.nexus.server.radius..",
                    "io.nexus.server.alert..",
                    "io.nexus.server.admin.backup..",
                    "io.nexus.server.transport..")
            // The resolver only reads the catalogue, and the sweeper is an internal task.
            .and(DescribedPredicate.not(belongToAnyOf(PoolResolver.class, BindingSweeper.class)))
            .should()
            .callMethod(CommandRouter.class, "submit", int.class, long.class, Command.class, long.class);

    @ArchTest
    static final ArchRule onlyTheWiringPassesTheFactoryOn = noClasses()
            .that(DescribedPredicate.not(CREATE_CONTEXTS.or(resideInAnyPackage("io.nexus.server.node.."))))
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(CallContextFactory.class);
}
