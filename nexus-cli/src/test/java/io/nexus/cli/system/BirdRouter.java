package io.nexus.cli.system;

import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Runs BIRD in a network namespace of its own, which disappears with the process. Needs root. */
final class BirdRouter implements AutoCloseable {
    private final Path dir;
    private final Daemon bird;

    BirdRouter(Path dir, String configuration) throws IOException {
        this.dir = Files.createDirectories(dir);
        Path file = Files.writeString(dir.resolve("bird.conf"), "log stderr all;\n" + configuration);
        String program = Daemon.executable("bird").orElseThrow();
        bird = new Daemon(
                        dir.resolve("bird.log"),
                        List.of("unshare", "--net", program, "-f", "-c", file.toString(), "-s", socket().toString()))
                .awaitLog("Started");
    }

    Path socket() {
        return dir.resolve("bird.ctl");
    }

    long pid() {
        return bird.pid();
    }

    /** Runs commands of {@code ip}, such as {@code route get 10.0.0.1}, in the namespace. Fails if one of them fails. */
    String ip(Collection<String> commands) {
        try {
            Path batch = Files.write(dir.resolve("batch"), commands);
            return Shell.run("nsenter", "--net", "--target", "" + pid(), "ip", "-oneline", "-batch", batch.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the interface of the kernel's longest match for the first address of each prefix. */
    List<String> interfacesTowards(Collection<String> prefixes) {
        return ip(prefixes.stream()
                        .map(prefix -> "route get " + prefix.split("/", -1)[0])
                        .toList())
                .lines()
                .map(route -> route.replaceFirst(".* dev (\\S+) .*", "$1"))
                .toList();
    }

    /** Returns the prefixes that a BIRD protocol has imported, including those for which it is not the best route. */
    Set<String> prefixesFrom(String protocol) {
        return birdc("show route protocol " + protocol)
                .lines()
                .map(line -> line.split(" ", -1)[0])
                .filter(word -> word.contains("/"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    void awaitEstablished(String protocol) {
        await(protocol)
                .atMost(Daemon.TIMEOUT)
                .until(() -> birdc("show protocols " + protocol).contains("Established"));
    }

    private String birdc(String command) {
        return Shell.run(Daemon.executable("birdc").orElseThrow(), "-s", socket().toString(), command);
    }

    @Override
    public void close() {
        bird.close();
    }
}
