// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import io.trijet.fuzz.input.FuzzTarget;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Fuzzes JSON. A decoded value must survive an encode and decode round trip unchanged; the first members are read with
/// every typed accessor.
public final class JsonAttack implements FuzzTarget {
    private static final int MAX_MEMBERS = 4;

    @Override
    public void attack(byte[] input) {
        JsonValue value;
        try {
            value = Json.read(MemorySegment.ofArray(input));
        } catch (MalformedJsonException e) {
            return;
        }
        // An unpaired surrogate cannot be encoded.
        var written = Json.writeBytes(value);
        var again = Json.read(written);
        boolean isSame = again.equals(value) || Json.writeBytes(again).mismatch(written) < 0;
        if (!isSame) throw new AssertionError("decoded " + value + ", but the round trip gave " + again);
        if (value instanceof JsonObject object) checkAccessors(object);
    }

    private static void checkAccessors(JsonObject object) {
        for (var member : object.members()
                .subList(0, Math.min(MAX_MEMBERS, object.members().size()))) {
            if (!(member.key() instanceof JsonValue.Text(var name))) continue;
            checkAccessor(() -> object.text(name, ""));
            checkAccessor(() -> object.number(name, 0));
            checkAccessor(() -> object.integer(name, 0));
            checkAccessor(() -> object.decimal(name, 0));
            checkAccessor(() -> object.bool(name, false));
            checkAccessor(() -> object.texts(name));
            checkAccessor(() -> object.objects(name));
            checkAccessor(() -> object.object(name));
        }
    }

    private static void checkAccessor(Supplier<Object> query) {
        try {
            if (query.get() == null) throw new AssertionError("an accessor returned null");
        } catch (MalformedJsonException e) {
            if (e.getMessage() == null) throw new AssertionError("rejected without a message", e);
        }
    }

    @Override
    public List<byte[]> seeds() {
        return Stream.of(
                        "{\"a\":1,\"b\":\"x\\u00e9\\\"y\",\"c\":[true,false,null,-1.5e3],\"d\":{\"e\":{}}}",
                        "{0:\"x\",-1:\"y\",{\"topic\":\"T\",\"queueId\":0}:{\"offset\":7}}",
                        "[[[[]]]]",
                        " \"text\" ")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }
}
