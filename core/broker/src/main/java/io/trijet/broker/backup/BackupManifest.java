// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

import io.trijet.environment.Disk;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.storage.StoredValue;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.zip.CRC32C;

/// Lists everything that belongs to the complete backup in a directory. It is written last and replaced atomically.
/// Anything else in the directory is left over from an interrupted run and is never restored.
///
/// `takenAt` is an ISO 8601 instant. `shards` are ordered by number.
public record BackupManifest(String cluster, String clusterId, String takenAt, List<Shard> shards) {
    private static final String NAME = "backup.json";

    /// The backup of one shard. Its log spans the positions `start` to `end`, and `term` is the last record's term.
    ///
    /// `state` is the position of the saved checkpoint, or empty if the log alone suffices. `kept` identifies the
    /// files of messages retained beyond the log; earlier versions omit it.
    public record Shard(String name, long start, long end, long term, OptionalLong state, Optional<List<Long>> kept) {
        Shard withKept(List<Long> numbers) {
            return new Shard(name, start, end, term, state, Optional.of(numbers));
        }
    }

    public BackupManifest {
        shards = List.copyOf(shards);
    }

    /// Reads the manifest; returns empty if the directory has no complete backup.
    public static Optional<BackupManifest> read(Disk directory) throws IOException {
        var stored = new StoredValue(directory, NAME).read();
        if (stored.isEmpty()) return Optional.empty();
        try {
            var json = Json.readObject(MemorySegment.ofArray(stored.get()));
            return Optional.of(new BackupManifest(
                    json.requiredText("cluster"),
                    json.requiredText("clusterId"),
                    json.requiredText("takenAt"),
                    json.objects("groups").stream().map(BackupManifest::shard).toList()));
        } catch (MalformedJsonException | NumberFormatException e) {
            throw new IOException("file " + NAME + " was written by another version of Trijet: " + e.getMessage(), e);
        }
    }

    private static Shard shard(JsonObject json) {
        return new Shard(
                json.requiredText("name"),
                json.number("start", 0),
                json.number("end", 0),
                json.number("term", 0),
                json.get("state").isPresent() ? OptionalLong.of(json.number("state", 0)) : OptionalLong.empty(),
                json.text("kept").map(BackupManifest::numbers));
    }

    /// Writes the manifest durably.
    void write(Disk directory) throws IOException {
        new StoredValue(directory, NAME).write(bytes());
    }

    private byte[] bytes() {
        var json = JsonObject.builder()
                .put("cluster", cluster)
                .put("clusterId", clusterId)
                .put("takenAt", takenAt)
                .put("groups", shards, BackupManifest::json);
        return Json.writeBytes(json.build()).toArray(ValueLayout.JAVA_BYTE);
    }

    private static JsonObject json(Shard shard) {
        return JsonObject.builder()
                .put("name", shard.name)
                .put("start", shard.start)
                .put("end", shard.end)
                .put("term", shard.term)
                .put("state", shard.state.isPresent() ? JsonValue.Numeric.of(shard.state.getAsLong()) : JsonValue.NULL)
                .putIfPresent("kept", shard.kept.map(BackupManifest::ranges))
                .build();
    }

    /// Formats ascending numbers as ranges, such as `3-17,19-19`, because there may be 100,000 of them.
    private static String ranges(List<Long> numbers) {
        var ranges = new StringJoiner(",");
        int first = 0;
        for (int i = 0; i < numbers.size(); i++) {
            if (i + 1 < numbers.size() && numbers.get(i + 1) == numbers.get(i) + 1) continue;
            ranges.add(numbers.get(first) + "-" + numbers.get(i));
            first = i + 1;
        }
        return ranges.toString();
    }

    private static List<Long> numbers(String ranges) {
        var numbers = new ArrayList<Long>();
        for (var range : ranges.isEmpty() ? new String[0] : ranges.split(",", -1)) {
            var ends = range.split("-", 2);
            for (long number = Long.parseLong(ends[0]); number <= Long.parseLong(ends[ends.length - 1]); number++)
                numbers.add(number);
        }
        return numbers;
    }

    /// Returns an identifier that is equal only for copies of the same backup.
    public String fingerprint() {
        var crc = new CRC32C();
        crc.update(bytes());
        return clusterId + "/" + takenAt + "/" + Long.toHexString(crc.getValue());
    }
}
