package io.nexus.server.retry;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.statemachine.command.Command;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds all public RPCs and all command types on the class path, so that a new one cannot escape a test. */
final class ApiInventory {
    private ApiInventory() {}

    static Set<String> rpcs() throws ReflectiveOperationException, IOException, URISyntaxException {
        Set<String> names = new TreeSet<>();
        for (Class<?> type : classesBeside(AllocationServiceGrpc.class, "Grpc.class")) {
            ServiceDescriptor service =
                    (ServiceDescriptor) type.getMethod("getServiceDescriptor").invoke(null);
            service.getMethods().stream()
                    .map(MethodDescriptor::getBareMethodName)
                    .forEach(names::add);
        }
        return names;
    }

    static Set<String> commandTypes() throws ReflectiveOperationException, IOException, URISyntaxException {
        Set<String> names = new TreeSet<>();
        for (Class<?> type : classesBeside(Command.class, ".class")) {
            if (type.isRecord() && Command.class.isAssignableFrom(type)) {
                names.add(type.getSimpleName());
            }
        }
        return names;
    }

    private static List<Class<?>> classesBeside(Class<?> member, String suffix)
            throws ReflectiveOperationException, IOException, URISyntaxException {
        Path source = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<Class<?>> classes = new ArrayList<>();
        try (FileSystem jar = Files.isDirectory(source) ? null : FileSystems.newFileSystem(source);
                Stream<Path> files = Files.list((jar == null ? source : jar.getPath("/"))
                        .resolve(member.getPackageName().replace('.', '/')))) {
            for (String file : files.map(path -> path.getFileName().toString()).toList()) {
                if (file.endsWith(suffix) && !file.startsWith("package-info")) {
                    String name = member.getPackageName() + "." + file.replace(".class", "");
                    classes.add(Class.forName(name, false, member.getClassLoader()));
                }
            }
        }
        return classes;
    }
}
