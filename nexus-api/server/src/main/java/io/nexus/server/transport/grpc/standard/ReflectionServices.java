package io.nexus.server.transport.grpc.standard;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorDetailsProto;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.reflection.v1.ServerReflectionProto;

/** Creates both versions of the gRPC reflection service. */
public final class ReflectionServices {
    private ReflectionServices() {}

    /**
     * Returns the v1 service, and makes both versions describe the error details. Reflection knows only the files that
     * a service's schema imports, and no schema imports the details, so tools could not decode an error's reason.
     */
    public static ServerServiceDefinition v1() {
        ServerServiceDefinition service = ProtoReflectionServiceV1.newInstance().bindService();
        FileDescriptor schema = importing(ServerReflectionProto.getDescriptor(), ErrorDetailsProto.getDescriptor());
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        service.getServiceDescriptor().getName())
                .setSchemaDescriptor((ProtoFileDescriptorSupplier) () -> schema);
        service.getMethods().forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder extended = ServerServiceDefinition.builder(descriptor.build());
        service.getMethods().forEach(extended::addMethod);
        return extended.build();
    }

    @SuppressWarnings("deprecation") // Many tools, such as Python's reflection client, know only v1alpha.
    public static ServerServiceDefinition v1Alpha() {
        return ProtoReflectionService.newInstance().bindService();
    }

    /** Returns a file that only imports the given ones. */
    private static FileDescriptor importing(FileDescriptor... files) {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setName("nexus/reflection.proto");
        for (FileDescriptor imported : files) {
            file.addDependency(imported.getName());
        }
        try {
            return FileDescriptor.buildFrom(file.build(), files);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException("Cannot build the schema of the reflection service.", e);
        }
    }
}
