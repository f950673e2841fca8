package io.nexus.cli.system.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.cli.system.lab.Shell;
import io.nexus.cli.system.lab.Trees;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts, probes and stops the StatefulSet's pods as the manifests say. A hosts file stands in for cluster DNS. */
final class Kubelet implements AutoCloseable {
    /** The only settings that the manifests do not have. They save CPU time. */
    private static final List<String> TEST_SETTINGS = List.of("NEXUS_COMPILER=quick", "NEXUS_SEGMENTS=3");

    private static final int HOSTS_FILE_BYTES = 1024;

    private final Manifests manifests;
    private final PodNetwork network;
    private final Path dir;
    private final Path checkout;
    private final Map<String, Path> secrets;
    private final Map<Integer, Pod> pods = new TreeMap<>();

    private record Pod(String name, PodNetwork.Endpoint endpoint, Process process, Path dir) {}

    /** @param secrets the directory with the files of each secret, by name */
    Kubelet(Manifests manifests, PodNetwork network, Path dir, Path checkout, Map<String, Path> secrets)
            throws IOException {
        this.manifests = manifests;
        this.network = network;
        this.dir = Files.createDirectories(dir);
        this.checkout = checkout;
        this.secrets = secrets;
        try (InputStream script = Kubelet.class.getResourceAsStream("container.sh")) {
            Files.copy(script, dir.resolve("container.sh"));
        }
    }

    /** Starts pods at new IP addresses. Their names do not resolve until {@link #publishNames}. */
    void start(int... ordinals) throws IOException {
        for (int ordinal : ordinals) {
            String name = manifests.podName(ordinal);
            PodNetwork.Endpoint endpoint = network.attach();
            Path podDir = Files.createDirectory(dir.resolve(endpoint.namespace()));
            writeHosts(podDir, endpoint.address() + " " + name + "\n");
            Process process = new ProcessBuilder(commandLine(name, endpoint, podDir))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            dir.resolve(name + ".log").toFile()))
                    .start();
            pods.put(ordinal, new Pod(name, endpoint, process, podDir));
        }
    }

    private List<String> commandLine(String name, PodNetwork.Endpoint endpoint, Path podDir) throws IOException {
        List<String> words = new ArrayList<>(endpoint.enter());
        words.addAll(List.of("unshare", "--mount", "--uts", "--pid", "--kill-child"));
        words.addAll(List.of("sh", dir.resolve("container.sh").toString()));
        words.addAll(List.of(
                Files.createDirectory(podDir.resolve("root")).toString(), name, manifests.instruction("WORKDIR")));
        words.addAll(List.of(manifests.user().split(":")));
        words.add(manifests.volumeGroup());
        Path home = manifests.installDir();
        Path java = Path.of(System.getProperty("java.home"));
        Map.of(
                        java,
                        java,
                        checkout.resolve("scripts/nexus"),
                        home.resolve("bin/nexus"),
                        checkout.resolve("nexus-cli/target/nexus/lib"),
                        home.resolve("lib"),
                        checkout.resolve("conf"),
                        home.resolve("conf"),
                        podDir.resolve("hosts"),
                        Path.of("/etc/hosts"))
                .forEach((source, target) -> words.addAll(List.of(source.toString(), target.toString(), "ro")));
        for (JsonNode mount : manifests.container().get("volumeMounts")) {
            words.add(volume(mount.get("name").asText(), name, podDir).toString());
            words.add(mount.get("mountPath").asText());
            words.add(mount.path("readOnly").asBoolean() ? "ro" : "rw");
        }
        words.addAll(List.of("--", "PATH=/usr/bin:/bin", "JAVA_HOME=" + java));
        manifests.environment(name).forEach((key, value) -> words.add(key + "=" + value));
        words.addAll(TEST_SETTINGS);
        words.addAll(manifests.command());
        return words;
    }

    /** Prepares a volume. It belongs to root and the pod's {@code fsGroup}. */
    private Path volume(String volumeName, String podName, Path podDir) throws IOException {
        Optional<JsonNode> declared = Manifests.stream(manifests.pod().get("volumes"))
                .filter(volume -> volume.get("name").asText().equals(volumeName))
                .findFirst();
        Path path = (declared.isPresent() ? podDir : claims(podName)).resolve(volumeName);
        if (Files.exists(path)) {
            return path;
        }
        Files.createDirectories(path);
        Shell.run("chgrp", manifests.volumeGroup(), path.toString());
        Shell.run("chmod", "2775", path.toString());
        if (declared.isEmpty()) {
            assertThat(manifests.statefulSet().at("/spec/volumeClaimTemplates").findValuesAsText("name"))
                    .contains(volumeName);
            Shell.run("mkdir", "-m", "700", path.resolve("lost+found").toString());
        } else if (declared.get().has("secret")) {
            project(declared.get().get("secret"), path);
        }
        return path;
    }

    /** Lays out a secret as Kubernetes does, with each file behind two symbolic links. */
    private void project(JsonNode secret, Path volume) throws IOException {
        Files.createSymbolicLink(volume.resolve("..data"), Path.of("..version"));
        Shell.run("mkdir", "-m", "755", volume.resolve("..version").toString());
        String mode = Integer.toOctalString(secret.get("defaultMode").asInt());
        try (Stream<Path> files =
                Files.list(secrets.get(secret.get("secretName").asText()))) {
            for (Path file : files.toList()) {
                Path target = Path.of("..data").resolve(file.getFileName());
                Shell.run(
                        "install",
                        "-m",
                        mode,
                        "-g",
                        manifests.volumeGroup(),
                        file.toString(),
                        volume.resolve(target).toString());
                Files.createSymbolicLink(volume.resolve(file.getFileName()), target);
            }
        }
    }

    private Path claims(String podName) {
        return dir.resolve("claims-" + podName);
    }

    void deleteClaims(int ordinal) {
        Trees.delete(claims(manifests.podName(ordinal)));
    }

    /** Makes the names of the headless service and the running pods resolve, as far as the service publishes them. */
    void publishNames() throws IOException {
        JsonNode service = manifests.headlessService();
        StringBuilder records = new StringBuilder();
        pods.forEach((ordinal, pod) -> {
            if (service.at("/spec/publishNotReadyAddresses").asBoolean() || passes(ordinal, "readinessProbe")) {
                String domain = service.at("/metadata/name").asText();
                records.append(pod.endpoint.address() + " " + pod.name + "." + domain + "\n");
                records.append(pod.endpoint.address() + " " + domain + "\n");
            }
        });
        for (Pod pod : pods.values()) {
            writeHosts(pod.dir, pod.endpoint.address() + " " + pod.name + "\n" + records);
        }
    }

    /** Overwrites the file in one write of a fixed size, because a bind mount would not follow a rename. */
    private static void writeHosts(Path podDir, String records) throws IOException {
        String text = "127.0.0.1 localhost\n" + records;
        Files.writeString(
                podDir.resolve("hosts"),
                text + "\n".repeat(HOSTS_FILE_BYTES - text.length()),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    /** Runs one of the container's probes. Like a kubelet, it sends no credentials and accepts any certificate. */
    boolean passes(int ordinal, String probeName) {
        int status = probe(ordinal, probeName).status();
        return status >= 200 && status < 400;
    }

    HttpReply probe(int ordinal, String probeName) {
        Pod pod = pods.get(ordinal);
        if (!pod.process.isAlive()) {
            throw new IllegalStateException(pod.name + " has exited with code " + pod.process.exitValue());
        }
        JsonNode probe = manifests.container().get(probeName);
        JsonNode get = probe.get("httpGet");
        String url = get.path("scheme").asText("HTTP").toLowerCase(Locale.ROOT) + "://" + pod.endpoint.address() + ":"
                + manifests.port(get.get("port")) + get.get("path").asText();
        return HttpReply.fetch(
                network,
                List.of("--insecure", "--max-time", probe.path("timeoutSeconds").asText("1"), url));
    }

    Set<Integer> running() {
        return Set.copyOf(pods.keySet());
    }

    PodNetwork.Endpoint endpoint(int ordinal) {
        return pods.get(ordinal).endpoint;
    }

    /** Fails the pod's machine: its connections go silent and its process dies. */
    void crash(int ordinal) {
        Pod pod = pods.remove(ordinal);
        network.detach(pod.endpoint);
        kill(pod);
    }

    /** Sends a signal to process 1 of each container. */
    void signal(String signal, int... ordinals) {
        for (int ordinal : ordinals) {
            pods.get(ordinal)
                    .process
                    .children()
                    .forEach(child -> Shell.run("sh", "-c", "kill -" + signal + " " + child.pid()));
        }
    }

    /** Sends SIGTERM to process 1 of the container, which must exit in the grace period. Skips the preStop hook. */
    void terminate(int ordinal) throws InterruptedException {
        Pod pod = pods.get(ordinal);
        pod.process.children().forEach(ProcessHandle::destroy);
        assertThat(pod.process.waitFor(
                        manifests.pod().get("terminationGracePeriodSeconds").asInt(), TimeUnit.SECONDS))
                .as("%s exits within the grace period", pod.name)
                .isTrue();
        assertThat(pod.process.exitValue()).as("exit code after SIGTERM").isIn(0, 143);
        network.detach(pods.remove(ordinal).endpoint);
    }

    /** Returns the output of all runs of all pods. */
    String logs() throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.list(dir)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                text.append("== " + file.getFileName() + "\n"
                        + new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
            }
        }
        return text.toString();
    }

    private static void kill(Pod pod) {
        // unshare exits after its child, whose files are closed by then.
        if (pod.process.children().filter(ProcessHandle::destroyForcibly).count() == 0) {
            pod.process.destroyForcibly();
        }
        pod.process.onExit().join();
    }

    @Override
    public void close() {
        pods.values().forEach(Kubelet::kill);
    }
}
