// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.census;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads arrays and the JDK's containers through their public methods, because their fields are closed to reflection.
///
/// Sizes are modelled: a collection has no spare capacity, and a character takes one byte. Other objects of the JDK,
/// such as its lambdas, count without what they refer to.
final class JdkObjects {
    private static final int ARRAY_BYTES = 12;
    /// A node of a hash table or tree, with its slot in the table.
    private static final int NODE_BYTES = 32;

    private static final Class<?> IMMUTABLE_SET = Set.of().getClass().getSuperclass();

    private JdkObjects() {}

    /// Passes on what the object contains, and returns the size of its internal arrays and nodes.
    static long visit(Object object, Consumer<@Nullable Object> contained) {
        return switch (object) {
            case String text -> array(text.length());
            case byte[] bytes -> array(bytes.length) - ObjectLayout.HEADER_BYTES;
            case Object[] elements -> {
                for (var element : elements) contained.accept(element);
                yield array((long) ObjectLayout.REFERENCE_BYTES * elements.length) - ObjectLayout.HEADER_BYTES;
            }
            case Map<?, ?> map -> {
                map.forEach((key, value) -> {
                    contained.accept(key);
                    contained.accept(value);
                });
                yield (long) NODE_BYTES * map.size();
            }
            case Collection<?> elements -> {
                elements.forEach(contained);
                yield (long) (hasNodes(elements) ? NODE_BYTES : ObjectLayout.REFERENCE_BYTES) * elements.size();
            }
            case MemorySegment segment -> {
                segment.heapBase().ifPresent(contained);
                // A read-only segment hides its array.
                yield !segment.isNative() && segment.isReadOnly() ? segment.byteSize() : 0;
            }
            case ByteBuffer buffer -> {
                MemorySegment.ofBuffer(buffer).heapBase().ifPresent(contained);
                yield 0;
            }
            case StringBuilder text -> array(text.capacity());
            case ByteArrayOutputStream bytes -> array(bytes.size());
            case BitSet bits -> array(bits.size() / Byte.SIZE);
            case AtomicLongArray numbers -> array((long) Long.BYTES * numbers.length());
            default -> visitOther(object, contained);
        };
    }

    private static long visitOther(Object object, Consumer<@Nullable Object> contained) {
        if (object instanceof Optional<?> optional) optional.ifPresent(contained);
        else if (object instanceof AtomicReference<?> reference) contained.accept(reference.get());
        else if (object instanceof Map.Entry<?, ?> entry) {
            contained.accept(entry.getKey());
            contained.accept(entry.getValue());
        } else if (object instanceof AtomicReferenceArray<?> elements) {
            for (int i = 0; i < elements.length(); i++) contained.accept(elements.get(i));
            return array((long) ObjectLayout.REFERENCE_BYTES * elements.length());
        }
        var element = object.getClass().getComponentType();
        return element == null
                ? 0
                : ObjectLayout.aligned((long) ObjectLayout.bytesOf(element) * Array.getLength(object));
    }

    private static boolean hasNodes(Collection<?> elements) {
        return (elements instanceof Set && !IMMUTABLE_SET.isInstance(elements)) || elements instanceof LinkedList;
    }

    private static long array(long contentBytes) {
        return ObjectLayout.aligned(ARRAY_BYTES + contentBytes);
    }
}
