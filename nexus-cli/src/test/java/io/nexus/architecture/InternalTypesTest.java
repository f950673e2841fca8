package io.nexus.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.nexus.crdt.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Keeps a release from freezing a public type of the two libraries by accident. */
@AnalyzeClasses(
        packages = {"io.nexus.crdt", "io.nexus.statemachine"},
        importOptions = MainClasses.class)
class InternalTypesTest {
    private static final Path STABLE_TYPES = Path.of("src/test/resources/stable-library-types.txt");

    /** The converse matters too: a mark on a released type would hide that type from japicmp. */
    @ArchTest
    static void publicType_isEitherListedOrInternal(JavaClasses classes) throws IOException {
        List<String> listed = Files.readAllLines(STABLE_TYPES).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();

        assertThat(stableTypes(classes).map(JavaClass::getName))
                .as("mark a new public type @Internal, or add it to %s", STABLE_TYPES)
                .containsExactlyInAnyOrderElementsOf(listed);
    }

    @ArchTest
    static void methodThatExposesAnInternalType_isInternal(JavaClasses classes) {
        assertThat(stableTypes(classes)
                        .flatMap(type -> type.getCodeUnits().stream())
                        .filter(method -> isVisible(method) && !method.isAnnotatedWith(Internal.class))
                        .filter(method -> Stream.concat(
                                        Stream.of(method.getReturnType()), method.getParameterTypes().stream())
                                .flatMap(type -> type.getAllInvolvedRawTypes().stream())
                                .anyMatch(InternalTypesTest::isInternal)))
                .isEmpty();
    }

    private static Stream<JavaClass> stableTypes(JavaClasses classes) {
        return classes.stream().filter(type -> isReachable(type) && !isInternal(type));
    }

    private static boolean isReachable(JavaClass type) {
        return isVisible(type)
                && type.getEnclosingClass().map(InternalTypesTest::isReachable).orElse(true);
    }

    private static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }

    private static boolean isInternal(JavaClass type) {
        return type.isAnnotatedWith(Internal.class)
                || type.getEnclosingClass().map(InternalTypesTest::isInternal).orElse(false);
    }
}
