// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ChangeAnswers.LetterCopy;
import io.trijet.api.answer.MessagePage;
import io.trijet.api.answer.MessagePage.FoundMessage;
import io.trijet.api.answer.MessagePage.ListedMessage;
import io.trijet.broker.retry.Redrive;
import io.trijet.entrance.http.MessageRow.Position;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// The messages that a consumer group failed with too often, and their return to it.
///
/// Sending one again stores a copy in the group's retry topic, in the same log: only this group gets it, with the
/// topic it was sent to and a new count of tries. The dead letter stays. The copy names the dead letter that it was
/// made from, so the log itself tells what was sent again, also after a crash: whoever asks says how often that
/// was, and is refused if it was more often meanwhile. So a request that comes twice sends once.
final class DeadLetters {
    /// Safe copies that this node sent and that the index may not show yet.
    private static final int MAX_REMEMBERED = 1000;

    private final ClusterQueries cluster;
    private final MessageLookup lookup;
    private final TopicReader reader;
    private final ReentrantLock sending = new ReentrantLock();
    /// By dead letter: how often it was sent again. Guarded by `sending`.
    private final Map<String, Integer> sent = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Integer> eldest) {
            return size() > MAX_REMEMBERED;
        }
    };

    DeadLetters(NodeQueries node, ClusterQueries cluster, MessageLookup lookup) {
        this.cluster = cluster;
        this.lookup = lookup;
        reader = new TopicReader(node, cluster);
    }

    /// A page of them, the newest first, each with the times at which it was sent again.
    MessagePage page(String consumer, Optional<Position> last) {
        var topic = Names.deadLetterTopic(consumer);
        var read = last.isPresent() ? reader.before(topic, last.get()) : reader.newest(topic);
        return MessageLookup.page(
                read, row -> new ListedMessage(row.message(), Optional.of(copies(consumer, row.message()))));
    }

    private List<Long> copies(String consumer, FoundMessage letter) {
        return copies(consumer, letter.id(), letter.uniqueKey().orElse(""), letter.storedAtMillis());
    }

    /// When copies of the dead letter were stored. What became of a copy that failed again are no copies: they have
    /// been tried.
    private List<Long> copies(String consumer, String id, String uniqueKey, long sinceMillis) {
        return lookup.withKey(Names.retryTopic(consumer), uniqueKey, sinceMillis).stream()
                .map(MessageRow::message)
                .filter(copy -> copy.tries() == 0 && id.equals(copy.properties().get(PropertyNames.SENT_AGAIN_FROM)))
                .map(FoundMessage::storedAtMillis)
                .toList();
    }

    /// Sends the dead letter with this id again, if that was done `times` times before.
    LetterCopy sendAgain(String consumer, String id, int times) {
        var letter = find(consumer, id);
        sending.lock();
        try {
            var uniqueKey = letter.properties().get(PropertyNames.UNIQUE_KEY).orElse("");
            int before = Math.max(
                    sent.getOrDefault(id, 0),
                    copies(consumer, id, uniqueKey, letter.storeTimestamp()).size());
            if (before != times)
                throw new Problem(
                        409,
                        "Sent again already",
                        "it was sent again " + before + " times, not " + times,
                        "look at the dead letters again before you send it once more");
            var copy = send(consumer, id, letter);
            // A copy that is not safe may be lost with its leader: it counts once the log shows it.
            if (copy.isSafe()) sent.put(id, before + 1);
            return copy;
        } finally {
            sending.unlock();
        }
    }

    StoredMessage find(String consumer, String id) {
        return Problem.checked(
                        "give the id of a dead letter",
                        () -> cluster.find(MessageId.parse(id).physicalOffset()))
                .filter(found -> found.topic().equals(Names.deadLetterTopic(consumer)))
                .orElseThrow(() -> new Problem(
                        404,
                        "No such dead letter",
                        "consumer group " + consumer + " has no dead letter " + id,
                        "retention may have deleted it, or it is in another group"));
    }

    private LetterCopy send(String consumer, String id, StoredMessage letter) {
        var topic = Names.retryTopic(consumer);
        var shard = cluster.shardName(ClusterQueries.shardOf(letter.physicalOffset()));
        var answer = cluster.send(
                        shard,
                        RequestCode.SEND_MESSAGE,
                        Redrive.fields(consumer, id, letter),
                        letter.body(),
                        letter.bornHost().toAddress())
                .orElseThrow(() -> new Problem(
                        504,
                        "Outcome not known",
                        "no answer came from the leader of " + shard + ", so the copy may be stored or not",
                        "look at the dead letters again: they tell what was sent again"));
        boolean isSafe = answer.code() == ResponseCode.SUCCESS;
        if (!isSafe && !isStored(answer))
            throw new Problem(
                    409, "Not sent again", String.valueOf(answer.remark()), "see the reason; nothing was stored");
        return new LetterCopy(topic, shard, isSafe);
    }

    /// It is in the leader's log, and not yet where it has to be.
    static boolean isStored(Frame answer) {
        return switch (answer.code()) {
            case ResponseCode.FLUSH_DISK_TIMEOUT, ResponseCode.FLUSH_SLAVE_TIMEOUT, ResponseCode.SLAVE_NOT_AVAILABLE ->
                true;
            default -> false;
        };
    }
}
