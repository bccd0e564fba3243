// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Makes kept files as they were before they had keys.
public final class OlderKeptFiles {
    private OlderKeptFiles() {}

    private static KeptShape shape(byte[] file) {
        return KeptShape.decode(MemorySegment.ofArray(file).asSlice(0, KeptShape.BYTES), file.length)
                .orElseThrow();
    }

    /// Where the keys begin in a file of now.
    public static int keysAt(byte[] file) {
        return (int) shape(file).keysAt();
    }

    public static int placesAt(byte[] file) {
        return (int) shape(file).placesAt();
    }

    public static int entriesAt(byte[] file) {
        return (int) shape(file).entriesAt();
    }

    public static int tableAt(byte[] file) {
        return (int) shape(file).tableAt();
    }

    public static byte[] withoutKeys(byte[] file) {
        var whole = MemorySegment.ofArray(file);
        var shape = shape(file);
        var records = whole.asSlice(KeptShape.BYTES, shape.dataBytes());
        var rest = whole.asSlice(shape.placesAt(), file.length - KeptShape.BYTES - shape.placesAt());
        var content = MemorySegment.ofArray(new byte[Math.toIntExact(records.byteSize() + rest.byteSize())]);
        content.copyFrom(records);
        content.asSlice(records.byteSize()).copyFrom(rest);
        var frame = new KeptShape(
                        shape.from(),
                        shape.to(),
                        shape.dataBytes(),
                        -1,
                        shape.places(),
                        shape.entries(),
                        shape.tableBytes(),
                        shape.tableCrc(),
                        KeptFile.checksum(content))
                .encode();
        var older = MemorySegment.ofArray(new byte[Math.toIntExact(content.byteSize() + 2L * KeptShape.BYTES)]);
        older.copyFrom(frame);
        older.asSlice(KeptShape.BYTES).copyFrom(content);
        older.asSlice(KeptShape.BYTES + content.byteSize()).copyFrom(frame);
        return older.toArray(ValueLayout.JAVA_BYTE);
    }
}
