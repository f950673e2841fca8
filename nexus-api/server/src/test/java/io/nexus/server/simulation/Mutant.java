package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.tools.ToolProvider;

/**
 * The state machine with one expression replaced, which shows whether a simulation notices the lack of a rule.
 *
 * @param file relative to the package {@code allocator}
 */
record Mutant(String file, String right, String wrong) {
    private static final Path SOURCES =
            Path.of("../../nexus-statemachine/src/main/java/io/nexus/statemachine/allocator");

    void assertMatchesItsSource() throws IOException {
        assertThat(Files.readString(SOURCES.resolve(file))).containsOnlyOnce(right);
    }

    /** Compiles the changed class into the directory. It keeps the changes of earlier mutants that were compiled there. */
    void compile(Path classes) throws IOException {
        Path source = SOURCES.resolve(file);
        Path changed = classes.resolve(source.getFileName());
        Files.writeString(
                changed,
                Files.readString(Files.exists(changed) ? changed : source).replace(right, wrong));
        String classPath = System.getProperty("java.class.path");
        String[] options = {"-proc:none", "-cp", classPath, "-d", classes.toString(), changed.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .isZero();
    }

    /** Compiles the changed class into the directory, and calls the test's static method {@code search(String)} in a class loader that has it. */
    Optional<?> search(Class<?> test, String argument, Path classes) throws IOException, ReflectiveOperationException {
        compile(classes);
        String classPath = System.getProperty("java.class.path");
        List<URL> urls = new ArrayList<>();
        for (String entry : (classes + File.pathSeparator + classPath).split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }

        try (URLClassLoader loader =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            return (Optional<?>) loader.loadClass(test.getName())
                    .getMethod("search", String.class)
                    .invoke(null, argument);
        }
    }
}
