package io.nexus.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.regex.Pattern;

/** Keeps new code from creating a file whose mode depends on the umask. */
@AnalyzeClasses(packages = "io.nexus", importOptions = MainClasses.class)
class FileCreationTest {
    /** The temporary files of {@code Files} are private, and a copy keeps the mode of its source. */
    private static final Pattern CREATES_FILE = Pattern.compile(
            "java\\.nio\\.file\\.("
                    + "Files\\.(createFile|createDirector\\w+|write\\w*|newOutputStream|newBufferedWriter)\\(.*"
                    + "|Files\\.copy\\(java\\.io.*|StandardOpenOption\\.CREATE\\w*)"
                    + "|java\\.io\\.(File\\.(mkdirs?|create\\w+)\\(.*"
                    + "|(FileOutputStream|FileWriter|PrintWriter|PrintStream)\\.<init>\\((java\\.io\\.File|java\\.lang\\.String)\\b.*)");

    /** These write only certificates, settings and the results of benchmarks with generated subscribers. */
    private static final String PUBLIC_WRITERS = ".*\\.(DirectoryCommand|ProxyTraining|cli\\.(pki|bench|manual)\\..*)";

    @ArchTest
    static final ArchRule onlyPrivateFilesCreatesFiles = noClasses()
            .that()
            .resideOutsideOfPackage("..statemachine.files..")
            .and()
            .haveNameNotMatching(PUBLIC_WRITERS)
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it creates a file without PrivateFiles",
                    (JavaAccess<?> access) -> CREATES_FILE
                            .matcher(access.getTarget().getFullName())
                            .matches()));
}
