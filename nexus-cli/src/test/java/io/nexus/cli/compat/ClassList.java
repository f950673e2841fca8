package io.nexus.cli.compat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists the classes of a package, from a jar or from a directory. */
final class ClassList {
    private ClassList() {}

    /** Returns the classes, nested ones included, that are in the same package and module as the given class. */
    static List<Class<?>> packageOf(Class<?> member) throws IOException, URISyntaxException, ClassNotFoundException {
        Path module = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        if (Files.isDirectory(module)) {
            return list(module, member);
        }
        try (FileSystem jar = FileSystems.newFileSystem(module)) {
            return list(jar.getPath("/"), member);
        }
    }

    private static List<Class<?>> list(Path root, Class<?> member) throws IOException, ClassNotFoundException {
        List<Class<?>> classes = new ArrayList<>();
        try (Stream<Path> files =
                Files.list(root.resolve(member.getPackageName().replace('.', '/')))) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".class")) {
                    String className = member.getPackageName() + "." + name.replace(".class", "");
                    classes.add(Class.forName(className, false, member.getClassLoader()));
                }
            }
        }
        return classes;
    }
}
