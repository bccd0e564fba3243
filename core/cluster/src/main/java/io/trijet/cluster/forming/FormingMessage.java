// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.forming;

import io.trijet.cluster.config.NodeList;
import io.trijet.environment.NodeId;
import io.trijet.protocol.HeapBytes;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The messages that members exchange while forming a cluster, as UTF-8 text.
///
/// ```
///  kind requestNumber level  [member=directory id ...]
///  ASK                  the members that the requesting node is configured for, without directory ids
///  UNFORMED             the members that the responding node is configured for, with its own directory id
///  FORMED               the initial members, as far as the responding node knows them, and the list of nodes
/// ```
///
/// The list (`NodeList`) is present once the nodes have changed, which earlier versions never see. It starts with a
/// number, the first word without `=`.
///
/// `level` is the cluster's feature level as the sender knows it. `requestNumber` is a nonce chosen by the requesting
/// process. A response echoes it, which proves that it was sent to this process.
record FormingMessage(Kind kind, long requestNumber, int level, SortedMap<NodeId, String> members, NodeList nodes) {
    private static final int MAX_BYTES = 65_536;

    enum Kind {
        ASK,
        UNFORMED,
        FORMED
    }

    FormingMessage {
        members = new TreeMap<>(members);
    }

    MemorySegment encode() {
        var text = new StringBuilder(kind.name())
                .append(' ')
                .append(Long.toHexString(requestNumber))
                .append(' ')
                .append(level);
        members.forEach(
                (node, directoryId) -> text.append(' ').append(node).append('=').append(directoryId));
        if (!nodes.isAsFormed()) text.append(' ').append(nodes);
        return HeapBytes.of(text.toString());
    }

    /// Decodes a message. Returns empty if it is malformed.
    static Optional<FormingMessage> decode(MemorySegment message) {
        if (message.byteSize() > MAX_BYTES) return Optional.empty();
        var words = HeapBytes.text(message).split(" ", -1);
        if (words.length < 3) return Optional.empty();
        try {
            var members = new TreeMap<NodeId, String>();
            int end = 3;
            while (end < words.length && words[end].indexOf('=') >= 0) end++;
            var nodes = end == words.length
                    ? NodeList.AS_FORMED
                    : NodeList.parse(String.join(" ", List.of(words).subList(end, words.length)));
            for (int i = 3; i < end; i++) {
                int equals = words[i].lastIndexOf('=');
                if (equals <= 0) return Optional.empty();
                members.put(new NodeId(words[i].substring(0, equals)), words[i].substring(equals + 1));
            }
            var kind = Kind.valueOf(words[0].toUpperCase(Locale.ROOT));
            return Optional.of(new FormingMessage(
                    kind, Long.parseUnsignedLong(words[1], 16), Integer.parseInt(words[2]), members, nodes));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
