package io.nexus.cli.system.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Reads the manifests and the Containerfile, and combines them as a kubelet and a container engine would. */
final class Manifests {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final List<JsonNode> objects = new ArrayList<>();
    /** The arguments of the Containerfile's instructions, by keyword. */
    private final Map<String, List<String>> instructions = new HashMap<>();

    Manifests(Path dir) throws IOException {
        for (JsonNode resource : read(dir.resolve("kustomization.yaml")).get(0).get("resources")) {
            objects.addAll(read(dir.resolve(resource.asText())));
        }
        Files.readString(dir.resolve("Containerfile"))
                .lines()
                .filter(line -> line.matches("[A-Z]+ .*"))
                .map(line -> line.split(" ", 2))
                .forEach(words -> instructions
                        .computeIfAbsent(words[0], keyword -> new ArrayList<>())
                        .add(words[1]));
    }

    static List<JsonNode> read(Path file) throws IOException {
        List<JsonNode> documents = new ArrayList<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(Files.readString(file))
                .forEach(document -> documents.add(JSON.valueToTree(document)));
        return documents;
    }

    static Stream<JsonNode> stream(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    private Stream<JsonNode> ofKind(String kind) {
        return objects.stream().filter(object -> object.get("kind").asText().equals(kind));
    }

    JsonNode statefulSet() {
        return ofKind("StatefulSet").findFirst().orElseThrow();
    }

    JsonNode headlessService() {
        return ofKind("Service")
                .filter(service ->
                        service.at("/metadata/name").equals(statefulSet().at("/spec/serviceName")))
                .findFirst()
                .orElseThrow();
    }

    JsonNode clientService() {
        return ofKind("Service")
                .filter(service -> !service.at("/spec/clusterIP").asText().equals("None"))
                .findFirst()
                .orElseThrow();
    }

    JsonNode pod() {
        return statefulSet().at("/spec/template/spec");
    }

    JsonNode container() {
        return pod().at("/containers/0");
    }

    String podName(int ordinal) {
        return statefulSet().at("/metadata/name").asText() + "-" + ordinal;
    }

    /** Returns the number of a named container port. */
    int port(JsonNode name) {
        return stream(container().get("ports"))
                .filter(port -> port.get("name").equals(name))
                .findFirst()
                .orElseThrow()
                .get("containerPort")
                .asInt();
    }

    String instruction(String keyword) {
        List<String> all = instructions.get(keyword);
        return all.get(all.size() - 1);
    }

    /** Returns the directory into which the Containerfile unpacks the tarball. */
    Path installDir() {
        String add = instruction("ADD");
        return Path.of(add.substring(add.lastIndexOf(' ') + 1));
    }

    /** Returns {@code UID:GID}. */
    String user() {
        JsonNode context = pod().get("securityContext");
        return context.get("runAsUser").asText() + ":"
                + context.get("runAsGroup").asText();
    }

    String volumeGroup() {
        return pod().at("/securityContext/fsGroup").asText();
    }

    List<String> command() throws IOException {
        JsonNode program =
                container().has("command") ? container().get("command") : JSON.readTree(instruction("ENTRYPOINT"));
        JsonNode arguments = container().has("args") ? container().get("args") : JSON.readTree(instruction("CMD"));
        return Stream.concat(stream(program), stream(arguments))
                .map(JsonNode::asText)
                .toList();
    }

    /** Returns the image's variables and the container's, with {@code $(NAME)} expanded from earlier ones. */
    Map<String, String> environment(String podName) {
        Map<String, String> declared = new LinkedHashMap<>();
        for (JsonNode variable : container().get("env")) {
            String value = variable.has("value")
                    ? variable.get("value").asText()
                    : Map.of("metadata.name", podName)
                            .get(variable.at("/valueFrom/fieldRef/fieldPath").asText());
            for (Map.Entry<String, String> earlier : declared.entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            declared.put(variable.get("name").asText(), value);
        }
        Map<String, String> all = new LinkedHashMap<>();
        instructions.get("ENV").stream().map(text -> text.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
        all.putAll(declared);
        return all;
    }
}
