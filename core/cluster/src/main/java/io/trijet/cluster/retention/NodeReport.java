// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import io.trijet.cluster.config.NodeConfig;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Optional;

/// The report that a node sends to the others once a second: its compared settings and the state of its disk.
///
/// ```
///  0      2        3
///  ├ used ┼ shards ┼ reclaimable, 2 for each shard ┼ settings as text ┤
/// ```
public final class NodeReport {
    private static final int FIXED_BYTES = 3;
    private static final int MAX_BYTES = 8 << 10;

    private final FileSettings settings;
    private final DiskState disk;

    NodeReport(FileSettings settings, DiskState disk) {
        this.settings = settings;
        this.disk = disk;
    }

    FileSettings settings() {
        return settings;
    }

    DiskState disk() {
        return disk;
    }

    public MemorySegment encode() {
        var text = settings.encode().getBytes(StandardCharsets.UTF_8);
        var shards = disk.reclaimablePermille();
        var out = ByteBuffer.allocate(FIXED_BYTES + Short.BYTES * shards.size() + text.length);
        out.putShort((short) disk.usedPermille()).put((byte) shards.size());
        for (int permille : shards) out.putShort((short) permille);
        return MemorySegment.ofArray(out.put(text).array());
    }

    /// Decodes a report. Returns empty if it is malformed.
    public static Optional<NodeReport> decode(MemorySegment bytes) {
        if (bytes.byteSize() < FIXED_BYTES || bytes.byteSize() > MAX_BYTES) return Optional.empty();
        var in = ByteBuffer.wrap(bytes.toArray(ValueLayout.JAVA_BYTE));
        int used = Short.toUnsignedInt(in.getShort());
        int count = Byte.toUnsignedInt(in.get());
        if (count > NodeConfig.MAX_SHARDS || in.remaining() < Short.BYTES * count) return Optional.empty();
        var reclaimable = new ArrayList<Integer>();
        for (int shard = 0; shard < count; shard++) reclaimable.add(Short.toUnsignedInt(in.getShort()));
        return FileSettings.decode(StandardCharsets.UTF_8.decode(in).toString())
                .map(settings -> new NodeReport(settings, new DiskState(used, reclaimable)));
    }
}
