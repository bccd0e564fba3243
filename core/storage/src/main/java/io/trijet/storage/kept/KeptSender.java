// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.storage.CommitLog;
import io.trijet.storage.SectorSalvage;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/// Chooses and reads the chunk of a kept file that another replica needs next. Owned by `KeptExchange`.
final class KeptSender {
    private final CommitLog log;
    private final KeptMessages kept;
    private final KeptExchange.Shard shard;

    KeptSender(CommitLog log, KeptMessages kept, KeptExchange.Shard shard) {
        this.log = log;
        this.kept = kept;
        this.shard = shard;
    }

    KeptFetchResponse next(KeptFetchRequest request, int maxBytes, boolean isCurrent) throws IOException {
        if (kept.isIncomplete()) return new KeptFetchResponse.Whole(0);
        if (request.point().record() >= 0 && isAwaited(request.point().record())) return new KeptFetchResponse.Whole(0);
        if (!isKnown(request.point()))
            return isDamagedAt(request.point().record())
                    ? new KeptFetchResponse.Whole(0)
                    : new KeptFetchResponse.Unknown();
        for (int index = kept.files().indexFrom(request.point().end());
                index < kept.files().size();
                index++) {
            var next = kept.files().get(index);
            if (isReplaced(next)) continue;
            boolean isSame = next.sequence() == request.file() && request.offset() < next.bytes();
            long from = isSame ? request.offset() : 0;
            return piece(next, from, maxBytes)
                    .<KeptFetchResponse>map(
                            bytes -> new KeptFetchResponse.Piece(next.sequence(), next.bytes(), from, bytes))
                    .orElse(new KeptFetchResponse.Whole(0));
        }
        return new KeptFetchResponse.Whole(shard.isFetchableBelow(request.until(), isCurrent) ? request.until() : 0);
    }

    /// Returns true if newer files have replaced all messages of `file`. Such a file must not be sent, because the
    /// receiver would overwrite newer data with it.
    private boolean isReplaced(KeptFile file) {
        return !file.isArchived() && kept.extents().areAllReplaced(file);
    }

    /// Returns true if this replica has the record that `point` identifies, with the same checksum. Each record
    /// includes its predecessor's checksum, so all earlier records then match too.
    private boolean isKnown(KeptPoint point) {
        if (point.record() < 0) return true;
        if (!log.holds(point.record())) return false;
        try (var view = log.peek(point.record(), RecordLayout.HEADER_BYTES)) {
            return view.bytes().byteSize() == RecordLayout.HEADER_BYTES
                    && RecordLayout.position(view.bytes(), 0) == point.record()
                    && RecordLayout.crc(view.bytes(), 0) == point.crc();
        }
    }

    /// Returns true if `position` is in a damaged file, so that the local record there cannot be compared with the
    /// requester's.
    private boolean isDamagedAt(long position) {
        return kept.fileAt(position).filter(kept.damage()::has).isPresent();
    }

    /// Returns true if the record at `position` is archived and cannot be read yet.
    private boolean isAwaited(long position) {
        if (kept.fileAt(position).filter(KeptFile::isArchived).isEmpty()) return false;
        try {
            kept.record(position);
            return false;
        } catch (CorruptRecordException e) {
            return e instanceof ArchivedRecordException;
        }
    }

    /// Reads a chunk of a file to send to another replica. Damaged files are sent too: the receiver detects the
    /// damage and may need the intact parts. Returns empty for the damaged index of an archived file, which a
    /// receiver cannot always verify.
    private Optional<MemorySegment> piece(KeptFile file, long offset, int maxBytes) {
        var piece = MemorySegment.ofArray(new byte[(int) Math.min(maxBytes, file.bytes() - offset)]);
        SectorSalvage.read(kept.reader(file)::read, offset, piece);
        kept.scrub().sending(file, offset, piece);
        return kept.damage().has(file)
                        && kept.indexChecksum(file.shape(), file.isArchived()).isPresent()
                ? Optional.empty()
                : Optional.of(piece);
    }
}
