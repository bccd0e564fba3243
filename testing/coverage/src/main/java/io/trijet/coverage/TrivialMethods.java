// SPDX-License-Identifier: Apache-2.0
package io.trijet.coverage;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;

/// Recognizes methods that need no test: `toString`, empty bodies, and guards against impossible states.
///
/// A guard does nothing but throw or return an error that means a bug. Exceptions that reject input do not qualify.
final class TrivialMethods {
    private static final Set<String> BUGS = Set.of(
            "Ljava/lang/AssertionError;",
            "Ljava/lang/IllegalStateException;",
            "Ljava/lang/UnsupportedOperationException;");

    private TrivialMethods() {}

    /// Returns the trivial methods of a class file, each as its name followed by its descriptor.
    static Set<String> of(Path classFile) throws IOException {
        return ClassFile.of().parse(classFile).methods().stream()
                .filter(TrivialMethods::isTrivial)
                .map(method ->
                        method.methodName().stringValue() + method.methodType().stringValue())
                .collect(Collectors.toSet());
    }

    private static boolean isTrivial(MethodModel method) {
        if (method.methodName().stringValue().matches("toString|lambda\\$toString\\$\\d+")) return true;
        var code = method.code().stream()
                .flatMap(body -> body.elementStream())
                .filter(Instruction.class::isInstance)
                .toList();
        if (code.size() <= 1) return true;
        boolean createsBug = code.getFirst() instanceof NewObjectInstruction created
                && BUGS.contains(created.className().asSymbol().descriptorString());
        return createsBug
                && (code.stream().noneMatch(ReturnInstruction.class::isInstance)
                        || BUGS.contains(method.methodTypeSymbol().returnType().descriptorString()));
    }
}
