package io.nexus.cli.compat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.GeneratedFile;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.cluster.peer.v1.HeartbeatRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Describes the protobuf descriptors: names and numbers for clients, only the wire format between nodes. */
final class ProtobufSurface {
    private static final String PEER_PACKAGE = "nexus.peer.v1";

    private ProtobufSurface() {}

    static Surface publicApi() throws Exception {
        Surface surface = new Surface();
        for (FileDescriptor file : files(AllocateRequest.class)) {
            file.getMessageTypes().forEach(message -> addMessage(surface, message));
            file.getEnumTypes().forEach(type -> addEnum(surface, type));
            for (MethodDescriptor method : methods(file)) {
                surface.add(rpc(method) + " " + method.getInputType().getFullName() + " -> "
                        + method.getOutputType().getFullName());
            }
        }
        return surface;
    }

    /** Fields are identified by their path of numbers, so messages and fields may be renamed. */
    static Surface peerProtocol() throws Exception {
        Surface surface = new Surface();
        for (FileDescriptor file : files(HeartbeatRequest.class)) {
            for (MethodDescriptor method : methods(file)) {
                surface.add(rpc(method));
                addWireFormat(surface, method.getFullName() + " request", method.getInputType(), new HashSet<>());
                addWireFormat(surface, method.getFullName() + " response", method.getOutputType(), new HashSet<>());
            }
        }
        return surface;
    }

    private static void addMessage(Surface surface, Descriptor message) {
        surface.add("message " + message.getFullName());
        for (FieldDescriptor field : message.getFields()) {
            String typeName = switch (field.getJavaType()) {
                case MESSAGE -> " " + field.getMessageType().getFullName();
                case ENUM -> " " + field.getEnumType().getFullName();
                default -> "";
            };
            String oneof = field.getRealContainingOneof() == null
                    ? ""
                    : " in " + field.getRealContainingOneof().getName();
            surface.add("field " + field.getFullName() + " = " + field.getNumber() + " " + shape(field) + typeName
                    + oneof + " json " + field.getJsonName());
        }
        message.getNestedTypes().forEach(nested -> addMessage(surface, nested));
        message.getEnumTypes().forEach(type -> addEnum(surface, type));
    }

    private static void addEnum(Surface surface, EnumDescriptor type) {
        type.getValues()
                .forEach(value ->
                        surface.add("enum " + type.getFullName() + " " + value.getName() + " = " + value.getNumber()));
    }

    private static void addWireFormat(Surface surface, String path, Descriptor message, Set<Descriptor> enclosing) {
        if (!message.getFile().getPackage().equals(PEER_PACKAGE)) {
            surface.add(path + " is " + message.getFullName());
        } else if (enclosing.add(message)) {
            for (FieldDescriptor field : message.getFields()) {
                String fieldPath = path + "." + field.getNumber();
                surface.add(fieldPath + " " + shape(field));
                if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    addWireFormat(surface, fieldPath, field.getMessageType(), enclosing);
                } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
                    field.getEnumType()
                            .getValues()
                            .forEach(value -> surface.add(fieldPath + " value " + value.getNumber()));
                }
            }
            enclosing.remove(message);
        }
    }

    private static String shape(FieldDescriptor field) {
        return (field.isRepeated() ? "repeated " : field.hasPresence() ? "optional " : "") + field.getType();
    }

    private static String rpc(MethodDescriptor method) {
        return "rpc " + method.getFullName() + (method.isClientStreaming() ? " client-streaming" : "")
                + (method.isServerStreaming() ? " server-streaming" : "");
    }

    private static List<MethodDescriptor> methods(FileDescriptor file) {
        return file.getServices().stream()
                .flatMap(service -> service.getMethods().stream())
                .toList();
    }

    private static List<FileDescriptor> files(Class<?> member) throws Exception {
        List<FileDescriptor> files = new ArrayList<>();
        for (Class<?> type : ClassList.packageOf(member)) {
            if (GeneratedFile.class.isAssignableFrom(type)) {
                files.add((FileDescriptor) type.getMethod("getDescriptor").invoke(null));
            }
        }
        return files;
    }
}
