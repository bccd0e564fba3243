// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.retry;

import io.trijet.broker.send.RedriveGuard;
import io.trijet.broker.send.RedriveMark;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Determines how often a dead letter was redriven, from key searches in its shard.
///
/// A redrive counts once if its `RedriveMark` or its copy is found. The copy is deleted with the log, but is the only
/// evidence of a redrive below feature level 5, or of one whose leader failed between the two records.
public final class RedriveHistory {
    private static final int MAX_FOUND = 64;

    private final String group;
    private final String letterId;
    private final Optional<String> uniqueKey;
    /// The store time of each redrive, by the physical offset of its copy.
    private final TreeMap<Long, Long> redrives = new TreeMap<>();

    private long knownUntil;

    public RedriveHistory(String group, String letterId, Optional<String> uniqueKey) {
        this.group = group;
        this.letterId = letterId;
        this.uniqueKey = uniqueKey.filter(key -> !key.isEmpty());
        knownUntil = MessageId.parse(letterId).physicalOffset();
    }

    /// Returns the key queries that find earlier redrives of the dead letter. If any query fails, the dead letter
    /// must not be redriven.
    public List<AdminRequest.QueryMessage> queries() {
        var marks = query(Names.REDRIVE_TOPIC, RedriveMark.key(group, letterId));
        return uniqueKey
                .map(key -> List.of(query(Names.retryTopic(group), key), marks))
                .orElse(List.of(marks));
    }

    private static AdminRequest.QueryMessage query(String topic, String key) {
        return AdminRequest.QueryMessage.byKey(topic, key, MAX_FOUND);
    }

    /// Adds a message that a query has found.
    public void add(StoredMessage found) {
        knownUntil = Math.max(knownUntil, found.physicalOffset());
        copyOffset(found).ifPresent(copy -> redrives.putIfAbsent(copy, found.storeTimestamp()));
    }

    private Optional<Long> copyOffset(StoredMessage found) {
        if (found.topic().equals(Names.REDRIVE_TOPIC)) return RedriveMark.copyOffset(found);
        return Optional.of(found.physicalOffset()).filter(_ -> RedriveGuard.isCopyOf(letterId, found));
    }

    /// Returns the times at which the dead letter was redriven, newest first.
    public List<Long> timesMillis() {
        return List.copyOf(redrives.descendingMap().values());
    }

    /// Returns the send request that redrives the dead letter. The leader rejects it if another redrive has
    /// happened since this history was read.
    public Redrive redrive(StoredMessage letter) {
        return new Redrive(group, letterId, letter, knownUntil);
    }
}
