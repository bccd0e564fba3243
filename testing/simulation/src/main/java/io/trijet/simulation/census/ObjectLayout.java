// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.census;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The size and the reference fields of a class's instances, with compact object headers and compressed references,
/// as the server runs. Inherited fields of JDK classes are closed to reflection, and are left out.
record ObjectLayout(
        String name,
        Origin origin,
        Optional<HeapPart> part,
        int bytes,
        List<Reference> references,
        boolean extendsContainer) {
    static final int HEADER_BYTES = 8;
    static final int REFERENCE_BYTES = 4;

    /// The simulator's classes that keep a process's tasks, timers and callbacks for it. None of them leads to another
    /// process or to a client.
    private static final Set<String> HOLDERS = Set.of(
            "SimulatedNode",
            "SimulatedLane",
            "SimulatedLane$Alarm",
            "SimulatedLoop",
            "SimulatedLoop$Task",
            "YieldedTasks",
            "SimulatedConnection",
            "SimulatedConnection$Closing",
            "SimulatedDisk",
            "SimulatedMedium",
            "SimulatedMedium$Pending");

    /// The buffers that grow to the largest size ever needed and are then reused. They are left out, because their
    /// growth looks like a leak until it has been repeated.
    private static final Set<String> REUSED =
            Set.of("ByteSink.bytes", "ByteSink.view", "MessageCursor.trailer", "PendingAppends.deadlines");

    private static final ClassValue<ObjectLayout> CACHE = new ClassValue<>() {
        @Override
        protected ObjectLayout computeValue(Class<?> type) {
            return read(type);
        }
    };

    enum Origin {
        /// A class of the product, or a protobuf message.
        PRODUCT,
        /// A class of the JDK, or an array.
        JDK,
        /// A class of the simulator that stands for an event loop, a socket or a disk, and refers to the product.
        HOLDER,
        /// Anything that is shared with other processes or is not the product's: constants, loggers and models.
        FOREIGN
    }

    record Reference(String name, Field field) {
        @Nullable
        Object of(Object owner) {
            try {
                return field.get(owner);
            } catch (IllegalAccessException e) {
                throw new LinkageError(name + " was made accessible", e);
            }
        }
    }

    static ObjectLayout of(Object object) {
        return CACHE.get(object.getClass());
    }

    static long aligned(long bytes) {
        return (bytes + 7) & -8;
    }

    static int bytesOf(Class<?> type) {
        if (type == long.class || type == double.class) return 8;
        if (type == short.class || type == char.class) return 2;
        return type == byte.class || type == boolean.class ? 1 : 4;
    }

    private static ObjectLayout read(Class<?> type) {
        var origin = origin(type);
        var references = new ArrayList<Reference>();
        int bytes = HEADER_BYTES;
        for (Class<?> each = type; each != null && origin != Origin.FOREIGN; each = each.getSuperclass())
            for (var field : each.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())) continue;
                bytes += bytesOf(field.getType());
                if (field.getType().isPrimitive()
                        || field.getType().isEnum()
                        || each.getModule().isNamed()) continue;
                var name = name(type) + (type.isHidden() ? "" : "." + field.getName());
                if (REUSED.contains(name)) continue;
                field.setAccessible(true);
                references.add(new Reference(name, field));
            }
        boolean extendsContainer = HashMap.class.isAssignableFrom(type) || ArrayList.class.isAssignableFrom(type);
        return new ObjectLayout(
                name(type), origin, HeapPart.of(type), (int) aligned(bytes), List.copyOf(references), extendsContainer);
    }

    private static Origin origin(Class<?> type) {
        var name = type.getName();
        if (Enum.class.isAssignableFrom(type) || type == Class.class) return Origin.FOREIGN;
        if (type.isArray() || type.getModule().isNamed()) return Origin.JDK;
        if (HOLDERS.contains(name(type))) return Origin.HOLDER;
        if (name.startsWith("io.trijet.world.")) return type.isHidden() ? Origin.HOLDER : Origin.FOREIGN;
        if (name.startsWith("io.trijet.simulation.") || name.contains("Descriptor")) return Origin.FOREIGN;
        return name.startsWith("org.slf4j.") || name.startsWith("ch.qos.") ? Origin.FOREIGN : Origin.PRODUCT;
    }

    /// Returns the name without the package, and without the address that a lambda's name has.
    private static String name(Class<?> type) {
        var name = type.getTypeName().split("/", -1)[0];
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
