// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.standard;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.trijet.grpc.reflection.ServerReflectionRequest;
import io.trijet.grpc.reflection.ServerReflectionResponse;
import io.trijet.session.call.Abort;
import io.trijet.session.call.Method;
import java.util.List;
import java.util.stream.Stream;

/// Responds to gRPC reflection requests from the schema of the port's methods. Pure.
public final class Schema {
    private Schema() {}

    public static ServerReflectionResponse answer(ServerReflectionRequest request) {
        var response = ServerReflectionResponse.newBuilder().setOriginalRequest(request);
        if (request.hasListServices()) {
            for (var name : services())
                response.getListServicesResponseBuilder().addServiceBuilder().setName(name);
            return response.build();
        }
        var found = files().flatMap(Schema::withImports)
                .filter(file -> matches(file, request))
                .findFirst();
        if (found.isEmpty())
            response.getErrorResponseBuilder()
                    .setErrorCode(Abort.NOT_FOUND.number())
                    .setErrorMessage("the schema has no such file or symbol");
        else
            withImports(found.get())
                    .forEach(file -> response.getFileDescriptorResponseBuilder()
                            .addFileDescriptorProto(file.toProto().toByteString()));
        return response.build();
    }

    static List<String> services() {
        return files().map(file -> file.getServices().getFirst().getFullName()).toList();
    }

    private static Stream<FileDescriptor> files() {
        return Stream.of(Method.values())
                .map(method -> method.request().getDescriptorForType().getFile())
                .distinct();
    }

    /// Returns the file and its direct imports. The schema has no transitive imports.
    private static Stream<FileDescriptor> withImports(FileDescriptor file) {
        return Stream.concat(Stream.of(file), file.getDependencies().stream());
    }

    /// Returns whether the request refers to this file, by file name or by symbol. A symbol belongs to the file if
    /// it starts with the name of one of the file's services or types.
    private static boolean matches(FileDescriptor file, ServerReflectionRequest request) {
        if (request.hasFileByFilename()) return file.getName().equals(request.getFileByFilename());
        var symbol = request.getFileContainingSymbol() + ".";
        return Stream.of(file.getServices(), file.getMessageTypes(), file.getEnumTypes())
                .flatMap(List::stream)
                .anyMatch(each -> symbol.startsWith(each.getFullName() + "."));
    }
}
