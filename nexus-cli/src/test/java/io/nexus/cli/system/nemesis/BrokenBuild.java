package io.nexus.cli.system.nemesis;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A build of Nexus with one mistake in it: a copy of the built distribution in which one class is compiled from changed
 * source. Nothing of it is in the product.
 *
 * @param module where the class is
 * @param source below the module's sources
 * @param right the text as it is, which must be there once; so a mistake cannot get lost when the source changes
 * @param wrong the text instead
 * @param companion a change to another class that the mistake needs
 */
record BrokenBuild(
        String name,
        String module,
        String source,
        String right,
        String wrong,
        @Nullable BrokenBuild companion) {
    /** A cut-off leader steps down at about the time of the next election. This change makes it go on answering. */
    static final BrokenBuild ASKS_ITSELF = new BrokenBuild(
            "asks itself if it knows no leader",
            "nexus-api/server",
            "io/nexus/server/service/read/LeaderReads.java",
            "leader = raftGroups.leader(segment);",
            "leader = java.util.Objects.requireNonNullElse(raftGroups.leader(segment), peers.selfId());",
            null);

    /** An owner that does not prove that it is one before it answers as owner. */
    static final BrokenBuild STALE_OWNER = new BrokenBuild(
            "answers as owner without proof",
            "nexus-api/server",
            "io/nexus/server/service/read/LinearizableReader.java",
            "confirmLeadership(segment, senderTerms)",
            "CompletableFuture.completedFuture(true)",
            ASKS_ITSELF);

    /**
     * A leader that keeps its role until it sees a later term, as in the Raft paper. This change alone is safe, and it
     * prolongs the moment in which a deposed leader still answers.
     */
    static final BrokenBuild KEEPS_LEADING = new BrokenBuild(
            "leads until it sees a later term",
            "nexus-api/cluster",
            "io/nexus/cluster/raft/HostedGroup.java",
            "public GroupState state() {",
            """
            private volatile GroupState led;

            public GroupState state() {
                GroupState now = actualState();
                GroupState last = led;
                if (now.leaderReady() && isLeaderReady() && persistedTerm() == now.term()) {
                    led = now;
                }
                return !now.leaderReady() && last != null && last.term() == now.term() ? last : now;
            }

            private GroupState actualState() {
            """,
            null);

    /** This change is safe too, because a node that does not lead refers to the leader. It gets a deposed leader asked. */
    static final BrokenBuild ASKS_ANY_NODE = new BrokenBuild(
            "asks any other node first",
            "nexus-api/server",
            "io/nexus/server/service/read/LeaderReads.java",
            "leader = raftGroups.leader(segment);",
            """
            leader = attempt > 1 || peers.others().isEmpty()
                    ? raftGroups.leader(segment)
                    : peers.others().get(new java.util.Random().nextInt(peers.others().size())).nodeId();
            """,
            KEEPS_LEADING);

    /** A leader that counts the voter that asks it for a read, even if that voter has a later term. */
    static final BrokenBuild IGNORES_TERM = new BrokenBuild(
            "counts the asking voter without comparing terms",
            "nexus-api/cluster",
            "io/nexus/cluster/membership/heartbeat/TermReports.java",
            "report.getTermsOrThrow(segment) != state.term()",
            "false",
            ASKS_ANY_NODE);

    /** An allocator that does not know a release again that was proposed twice, by its command's id. */
    static final BrokenBuild FORGETS_REPEATS = new BrokenBuild(
            "does not recognise a repeated release",
            "nexus-statemachine",
            "io/nexus/statemachine/allocator/lease/ReleaseHandler.java",
            "RecentRow.Entry recorded = deduplicator.find(commandId);",
            "RecentRow.Entry recorded = null;",
            null);

    /** A full pool that reuses the address of a moved subscriber while the earlier BNG still has a session on it. */
    static final BrokenBuild IGNORES_CLAIMS = new BrokenBuild(
            "gives a claimed address to a newcomer",
            "nexus-statemachine",
            "io/nexus/statemachine/allocator/select/SuspectSelector.java",
            "if (probable != null && reusableAtMillis(probable) <= transaction.clockMillis()) {",
            "if (probable != null) {",
            null);

    /**
     * @param project the directory with the modules
     * @return the launcher of the broken build
     */
    Path make(Path project, Path dir) throws IOException {
        Path built = project.resolve("nexus-cli/target/nexus");
        Path copy = Files.createDirectories(dir).resolve("nexus");
        copy(built, copy);
        install(project, dir, copy);
        return copy.resolve("bin/nexus");
    }

    private void install(Path project, Path dir, Path copy) throws IOException {
        Path classes = Files.createDirectories(dir.resolve("classes"));
        Path changed = dir.resolve("source").resolve(source);
        Files.createDirectories(changed.getParent());
        compile(Files.writeString(changed, changed(project)), copy.resolve("lib"), classes);
        replace(jar(copy.resolve("lib")), classes);
        if (companion != null) {
            companion.install(project, dir.resolve("companion"), copy);
        }
    }

    /** The source with the mistake. */
    String changed(Path project) throws IOException {
        String text = Files.readString(
                project.resolve(module).resolve("src/main/java").resolve(source));
        if (text.split(Pattern.quote(right), -1).length != 2) {
            throw new IllegalStateException(source + " does not have this once any more: " + right);
        }
        return text.replace(right, wrong);
    }

    private static void compile(Path source, Path lib, Path classes) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
                Stream<Path> jars = Files.list(lib)) {
            String path = String.join(
                    System.getProperty("path.separator"),
                    jars.map(Path::toString).toList());
            StringWriter said = new StringWriter();
            List<String> options = List.of("-proc:none", "-cp", path, "-d", classes.toString());
            boolean compiled = compiler.getTask(said, files, null, options, null, files.getJavaFileObjects(source))
                    .call();
            if (!compiled) {
                throw new IllegalStateException(said.toString());
            }
        }
    }

    private Path jar(Path lib) throws IOException {
        try (Stream<Path> jars = Files.list(lib)) {
            return jars.filter(jar -> jar.getFileName().toString().startsWith(module.replace("api/", "") + "-"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("no jar of " + module + " in " + lib));
        }
    }

    private static void replace(Path jar, Path classes) throws IOException {
        try (FileSystem inside = FileSystems.newFileSystem(URI.create("jar:" + jar.toUri()), Map.of());
                Stream<Path> tree = Files.walk(classes)) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                Path target = inside.getPath("/" + classes.relativize(file));
                Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
