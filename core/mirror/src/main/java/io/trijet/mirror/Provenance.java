// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.StoredMessage;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What the properties of a copy say about its origin. Its *original* is the message that the mirror read, which may be
/// a copy itself. Pure.
///
/// `earlier` are the places of the original's own originals, oldest first. A copy is sent to no site that still has one
/// of them, which prevents loops. `anchors` are places at the copy's own site: see `Anchors`. Earlier versions wrote
/// neither.
record Provenance(
        CopyMark mark, long id, long originalMillis, List<MirroredPlace> earlier, List<MirroredPlace> anchors) {
    /// The property that holds when the message was first sent, in epoch milliseconds. `STORED_AT` holds the
    /// original's store time.
    static final String SENT_AT = "MIRRORED_SENT_AT";

    static final String STORED_AT = "MIRRORED_STORED_AT";
    static final String VIA = "MIRRORED_VIA";
    static final String AFTER = "MIRRORED_AFTER";
    /// The property that holds the message's id (see `MirroredPlace`). It cannot always be computed from a copy, whose
    /// unique key may have been dropped, or added by the destination.
    static final String ID = "MIRRORED_ID";

    static final int MAX_EARLIER = 8;
    private static final int MAX_ANCHORS = 64;
    private static final Pattern MILLIS = Pattern.compile("[0-9]{1,18}");
    private static final Pattern HEX = Pattern.compile("[0-9a-f]{1,16}");

    Provenance {
        earlier = List.copyOf(earlier.subList(Math.max(0, earlier.size() - MAX_EARLIER), earlier.size()));
        anchors = List.copyOf(anchors.subList(0, Math.min(MAX_ANCHORS, anchors.size())));
    }

    /// Returns the provenance of a message, or empty if the message is not a copy.
    static Optional<Provenance> of(StoredMessage message) {
        return CopyMark.of(message).map(mark -> parse(message, mark));
    }

    private static Provenance parse(StoredMessage copy, CopyMark mark) {
        var properties = copy.properties();
        long originalMillis = millis(copy, STORED_AT).orElse(copy.storeTimestamp());
        return new Provenance(
                mark,
                storedId(copy).orElseGet(() -> computedId(copy, mark, originalMillis)),
                originalMillis,
                MirroredPlace.parseAll(properties.get(VIA).orElse(""), MAX_EARLIER),
                MirroredPlace.parseAll(properties.get(AFTER).orElse(""), MAX_ANCHORS));
    }

    private static Optional<Long> storedId(StoredMessage copy) {
        return copy.properties().get(ID).filter(HEX.asMatchPredicate()).map(hex -> Long.parseUnsignedLong(hex, 16));
    }

    /// Computes the id for a copy that an earlier version wrote. If the copy lacks its original's unique key, the
    /// original appears lost, which can cause duplicates but skips nothing.
    private static long computedId(StoredMessage copy, CopyMark mark, long originalMillis) {
        long sentMillis = millis(copy, SENT_AT).orElse(copy.bornTimestamp());
        return MirroredPlace.id(mark.queue(copy.topic()), mark.offset(), sentMillis, originalMillis, copy);
    }

    private static Optional<Long> millis(StoredMessage message, String property) {
        return message.properties()
                .get(property)
                .filter(MILLIS.asMatchPredicate())
                .map(Long::parseLong);
    }

    /// Returns the provenance for a new copy of `original`.
    static Provenance ofCopy(StoredMessage original, CopyMark mark, List<MirroredPlace> anchors) {
        var previous = of(original);
        return new Provenance(
                mark,
                previous.map(Provenance::id).orElseGet(() -> MirroredPlace.id(mark.queue(original.topic()), original)),
                original.storeTimestamp(),
                previous.map(Provenance::path).orElse(List.of()),
                anchors);
    }

    MirroredPlace original() {
        return new MirroredPlace(mark.brokerName(), mark.queueId(), mark.offset(), id);
    }

    /// Returns the locations through which the message was mirrored, oldest first, ending with the one it was last
    /// copied from.
    List<MirroredPlace> path() {
        return Stream.concat(earlier.stream(), Stream.of(original())).toList();
    }

    /// Returns the properties that mark the copy of `original`.
    MessageProperties on(StoredMessage original) {
        long sentMillis = earlier.isEmpty()
                ? original.bornTimestamp()
                : millis(original, SENT_AT).orElse(original.bornTimestamp());
        var properties = MessageProperties.NONE
                .edit()
                .setFromClient(CopyMark.PLACE, mark.toString())
                .setFromClient(CopyMark.TOPIC, original.topic())
                .set(ID, Long.toHexString(id))
                .set(SENT_AT, Long.toString(sentMillis))
                .set(STORED_AT, Long.toString(originalMillis));
        if (!earlier.isEmpty()) properties.setFromClient(VIA, MirroredPlace.text(earlier));
        if (!anchors.isEmpty()) properties.setFromClient(AFTER, MirroredPlace.text(anchors));
        return properties.build();
    }
}
