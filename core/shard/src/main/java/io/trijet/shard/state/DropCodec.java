// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;

/// Encodes and decodes `StateChange.Dropped`, after its type code.
///
/// ```
///  ├ cause: length 4, change ┼ count 4, drop… ┼ count 4, (group, queue, watermark 8)… ┤
///    drop = group ┼ topic ┼ reason 1 ┼ count 8 ┼ exact 1 ┼ time 8
/// ```
/// A length of 0 means that there is no cause.
final class DropCodec {
    private static final List<DropReason> REASONS = List.of(DropReason.values());

    private DropCodec() {}

    static void dropped(StateWriter out, StateChange.Dropped change) {
        out.block(change.cause().map(StateChangeCodec::encode).orElseGet(() -> new byte[0]));
        StateChangeCodec.list(out, change.drops(), DropCodec::drop);
        StateChangeCodec.list(out, change.watermarks(), StateChangeCodec::offset);
    }

    static StateChange.Dropped dropped(StateReader in) {
        return new StateChange.Dropped(
                cause(in).map(StateChangeCodec::decode),
                StateChangeCodec.list(in, DropCodec::drop),
                StateChangeCodec.list(in, StateChangeCodec::offset));
    }

    static Optional<MemorySegment> cause(StateReader in) {
        var bytes = in.block();
        if (bytes.byteSize() == 0) return Optional.empty();
        if (new StateReader(bytes).int8() == StateChangeCodec.DROPPED)
            throw new UnknownStateException("a drop as the cause of a drop");
        return Optional.of(bytes);
    }

    private static void drop(StateWriter out, Drop drop) {
        out.text(drop.group()).text(drop.topic()).int8(REASONS.indexOf(drop.reason()));
        out.int64(drop.count()).bool(drop.isExact()).int64(drop.lastMillis());
    }

    private static Drop drop(StateReader in) {
        return new Drop(in.text(), in.text(), reason(in.int8()), in.int64(), in.bool(), in.int64());
    }

    private static DropReason reason(int code) {
        if (code < 0 || code >= REASONS.size()) throw new UnknownStateException("drop reason " + code);
        return REASONS.get(code);
    }
}
