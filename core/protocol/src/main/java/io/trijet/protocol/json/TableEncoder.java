// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import java.lang.foreign.MemorySegment;
import java.util.List;

/// Encodes an object whose last member is a long table, some rows at a time. The result equals `Json.writeBytes`.
public final class TableEncoder {
    private final JsonWriter writer = new JsonWriter();
    private final List<JsonObject.Member> rows;
    private int writtenCount;

    public TableEncoder(JsonObject body) {
        var table = body.members().getLast();
        rows = JsonObject.asObject("the table", table.value()).members();
        writer.punctuate("{");
        for (var member : body.members().subList(0, body.members().size() - 1)) {
            writer.writeMember(member);
            writer.punctuate(",");
        }
        writer.write(table.key());
        writer.punctuate(":{");
    }

    /// Returns true once all rows are written.
    public boolean writeRows(int maxCount) {
        int end = writtenCount + Math.min(maxCount, rows.size() - writtenCount);
        for (; writtenCount < end; writtenCount++) {
            if (writtenCount > 0) writer.punctuate(",");
            writer.writeMember(rows.get(writtenCount));
        }
        return writtenCount == rows.size();
    }

    /// Call it once, after the last row.
    public MemorySegment finish() {
        assert writtenCount == rows.size() : writtenCount + " of " + rows.size() + " rows are written";
        writer.punctuate("}}");
        return writer.toSegment();
    }
}
