// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.function.IntConsumer;

/// Encodes a large JSON value in steps. The result equals `Json.writeBytes`.
public final class StepwiseEncoder {
    /// An object or array that has been opened and not yet closed.
    private static final class Container {
        private final int size;
        private final IntConsumer beginElement;
        private final String closing;
        private int next;

        Container(int size, IntConsumer beginElement, String closing) {
            this.size = size;
            this.beginElement = beginElement;
            this.closing = closing;
        }
    }

    private final JsonWriter writer = new JsonWriter();
    private final ArrayDeque<Container> open = new ArrayDeque<>();

    public StepwiseEncoder(JsonValue body) {
        begin(body);
    }

    /// Writes until the whole text has grown beyond about `maxBytes`. Returns true once everything is written.
    public boolean writeUpTo(long maxBytes) {
        while (!writeValues(1)) if (minBytes() > maxBytes) return false;
        return true;
    }

    /// Returns a lower bound on the size of the text so far.
    public long minBytes() {
        return writer.minBytes();
    }

    /// Writes at most `maxCount` members and elements, at any depth. Returns true once everything is written.
    public boolean writeValues(int maxCount) {
        int count = 0;
        while (!open.isEmpty()) {
            var innermost = open.getLast();
            if (innermost.next == innermost.size) {
                writer.punctuate(open.removeLast().closing);
                continue;
            }
            if (count++ == maxCount) return false;
            if (innermost.next > 0) writer.punctuate(",");
            innermost.beginElement.accept(innermost.next++);
        }
        return true;
    }

    /// Returns the encoded bytes. May be called only after everything is written.
    public MemorySegment finish() {
        assert open.isEmpty() : open.size() + " objects or arrays are incomplete";
        return writer.toSegment();
    }

    private void begin(JsonValue value) {
        if (value instanceof JsonObject(var members)) {
            writer.punctuate("{");
            open.add(new Container(members.size(), i -> beginMember(members.get(i)), "}"));
        } else if (value instanceof JsonValue.Array(var elements)) {
            writer.punctuate("[");
            open.add(new Container(elements.size(), i -> begin(elements.get(i)), "]"));
        } else {
            writer.write(value);
        }
    }

    private void beginMember(JsonObject.Member member) {
        writer.write(member.key());
        writer.punctuate(":");
        begin(member.value());
    }
}
