package io.nexus.server.docs;

import static io.nexus.crdt.docs.Markdown.code;
import static io.nexus.crdt.docs.Markdown.link;
import static io.nexus.crdt.docs.Markdown.prose;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.nexus.crdt.docs.DocFile;
import io.nexus.crdt.docs.Markdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates {@code docs/reference/rpcs.md} from the {@code .proto} files and the access rules. */
final class RpcReferenceTest {
    private static final String PACKAGE = "nexus.v1.";
    private static final Pattern MESSAGE = Pattern.compile("(?m)^message (\\w+)");

    private final Markdown page = new Markdown();
    private final Map<String, String> comments = new HashMap<>();

    @Test
    void page_matchesTheProtoFiles() throws IOException, ReflectiveOperationException {
        List<FileDescriptor> files = new ArrayList<>();
        try (Stream<Path> paths = Files.list(Path.of("../src/main/protobuf/nexus/v1"))) {
            for (Path path : paths.sorted().toList()) {
                files.add(read(path));
            }
        }
        page.table(files.stream().map(this::indexRow).toList(), "File", "Services", "Purpose");
        page.heading(2, "Services");
        files.forEach(file -> file.getServices().forEach(this::service));
        page.heading(2, "Messages and enums");
        for (FileDescriptor file : files) {
            file.getMessageTypes().forEach(this::message);
            file.getEnumTypes().forEach(this::enumeration);
        }
        DocFile.holdsPart("docs/reference/rpcs.md", page.toString());
    }

    @Test
    void allocationAndPoolFields_haveDescriptions() throws IOException, ReflectiveOperationException {
        for (String file : List.of("allocation.proto", "pool.proto", "query.proto")) {
            for (Descriptor message :
                    read(Path.of("../src/main/protobuf/nexus/v1", file)).getMessageTypes()) {
                assertThat(message.getFields())
                        .noneMatch(field -> comment(field).isBlank());
            }
        }
    }

    @Test
    void comment_belongsToTheDeclarationBelowOrBesideIt() {
        assertThat(ProtoComments.parse("""
                // Above.
                message Lease {
                  enum State { ACTIVE = 0; } // nested
                  oneof holder {
                    string user = 1; // beside {it},
                                     // continued
                  }
                  string ip = 2;
                }
                """))
                .containsEntry("Lease", "Above.\n")
                .containsEntry("Lease.State.ACTIVE", "nested\n")
                .containsEntry("Lease.user", "beside {it},\ncontinued\n")
                .containsEntry("Lease.ip", "");
    }

    /** Collects a file's comments, and finds its descriptor through the class of its first message. */
    private FileDescriptor read(Path path) throws IOException, ReflectiveOperationException {
        String source = Files.readString(path);
        String message =
                MESSAGE.matcher(source).results().findFirst().orElseThrow().group(1);
        Class<?> type = Class.forName("io.nexus.api.v1." + message);
        FileDescriptor file = ((Descriptor) type.getMethod("getDescriptor").invoke(null)).getFile();
        comments.putAll(ProtoComments.parse(source));
        comments.put(name(file), comments.remove("syntax"));
        return file;
    }

    private List<String> indexRow(FileDescriptor file) {
        return List.of(
                code(file.getName()),
                file.getServices().stream().map(RpcReferenceTest::reference).collect(Collectors.joining(", ")),
                prose(comment(file)));
    }

    private void service(ServiceDescriptor service) {
        introduce(service);
        page.table(
                service.getMethods().stream().map(this::methodRow).toList(),
                "RPC",
                "Request",
                "Response",
                "Roles",
                "Description");
    }

    private List<String> methodRow(MethodDescriptor method) {
        return List.of(
                code(method.getName()),
                (method.isClientStreaming() ? "stream " : "") + reference(method.getInputType()),
                (method.isServerStreaming() ? "stream " : "") + reference(method.getOutputType()),
                RequiredRoles.of(method.getService().getFullName() + "/" + method.getName()),
                prose(comment(method)));
    }

    private void message(Descriptor message) {
        if (message.getOptions().getMapEntry()) {
            return;
        }
        introduce(message);
        if (message.getFields().isEmpty()) {
            page.paragraph("This message has no fields.");
        }
        page.table(
                message.getFields().stream()
                        .map(field -> List.of(code(field.getName()), type(field), prose(comment(field))))
                        .toList(),
                "Field",
                "Type",
                "Description");
        for (OneofDescriptor oneof : message.getRealOneofs()) {
            String fields = oneof.getFields().stream()
                    .map(field -> code(field.getName()))
                    .collect(Collectors.joining(", "));
            page.paragraph("The oneof %s holds at most one of %s. %s"
                    .formatted(code(oneof.getName()), fields, prose(comment(oneof))));
        }
        message.getNestedTypes().forEach(this::message);
        message.getEnumTypes().forEach(this::enumeration);
    }

    private void enumeration(EnumDescriptor type) {
        introduce(type);
        page.table(
                type.getValues().stream()
                        .map(value -> List.of(code(value.getName()), prose(comment(value))))
                        .toList(),
                "Value",
                "Description");
    }

    /** Writes the heading and the comment. A paragraph with indented lines keeps its layout. */
    private void introduce(GenericDescriptor declaration) {
        page.heading(3, name(declaration));
        for (String paragraph : comment(declaration).split("\n\n", -1)) {
            if (paragraph.contains("\n ")) {
                page.codeBlock("text", paragraph.stripTrailing().stripIndent());
            } else {
                page.paragraph(prose(paragraph));
            }
        }
    }

    private static String type(FieldDescriptor field) {
        if (field.isMapField()) {
            List<FieldDescriptor> entry = field.getMessageType().getFields();
            return "map from " + type(entry.get(0)) + " to " + type(entry.get(1));
        }
        String type = switch (field.getType()) {
            case MESSAGE -> reference(field.getMessageType());
            case ENUM -> reference(field.getEnumType());
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
        if (field.isRepeated()) {
            return "repeated " + type;
        }
        return field.toProto().getProto3Optional() ? "optional " + type : type;
    }

    private String comment(GenericDescriptor declaration) {
        return Objects.requireNonNull(comments.get(name(declaration)), "ProtoComments missed " + name(declaration));
    }

    private static String reference(GenericDescriptor type) {
        return type.getFullName().startsWith(PACKAGE) ? link(name(type)) : code(type.getFullName());
    }

    private static String name(GenericDescriptor declaration) {
        return declaration.getFullName().replace(PACKAGE, "");
    }
}
