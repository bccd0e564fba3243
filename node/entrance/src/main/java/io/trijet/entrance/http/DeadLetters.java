// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ChangeAnswers.RedriveResult;
import io.trijet.api.answer.MessagePage;
import io.trijet.api.answer.MessagePage.FoundMessage;
import io.trijet.api.answer.MessagePage.ListedMessage;
import io.trijet.broker.retry.Redrive;
import io.trijet.broker.retry.RedriveHistory;
import io.trijet.entrance.http.MessageRow.Position;
import io.trijet.protocol.CallOutcome;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// The dead letters of a consumer group (messages that exhausted their retries), and their redrive.
///
/// A redrive stores a copy in the group's retry topic, in the same log. Only this group receives it, with its original
/// topic and a reset attempt count. The dead letter stays. As `RedriveHistory` explains, the log itself
/// records every redrive, even across a crash. The caller passes the number of earlier redrives and is rejected if that
/// number has changed. The leader rejects a copy that is stored meanwhile (`RedriveGuard`).
final class DeadLetters {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_POLLS = 10;

    private final ClusterQueries cluster;
    private final TopicReader reader;

    DeadLetters(NodeQueries node, ClusterQueries cluster) {
        this.cluster = cluster;
        reader = new TopicReader(node, cluster);
    }

    /// Returns a page of dead letters, newest first, each with the times of its redrives.
    MessagePage page(String consumer, Optional<Position> last) {
        var topic = Names.deadLetterTopic(consumer);
        var read = last.isPresent() ? reader.before(topic, last.get()) : reader.newest(topic);
        return MessageLookup.page(
                read, row -> new ListedMessage(row.message(), Optional.of(copies(consumer, row.message()))));
    }

    private List<Long> copies(String consumer, FoundMessage letter) {
        return history(consumer, letter.id(), letter.uniqueKey()).timesMillis();
    }

    /// Returns the redrive history of a dead letter. Throws a `Problem` if the lookup fails.
    private RedriveHistory history(String consumer, String id, Optional<String> uniqueKey) {
        var history = new RedriveHistory(consumer, id, uniqueKey);
        var shard = cluster.shardName(ClusterQueries.shardOf(MessageId.parse(id).physicalOffset()));
        for (var query : history.queries())
            cluster.messages(shard, query, problem -> {
                        throw problem;
                    })
                    .forEach(history::add);
        return history;
    }

    /// Redrives the dead letter with this id. `times` is the expected number of earlier redrives; if the actual
    /// number differs, the request is rejected, which prevents duplicates.
    RedriveResult redriveById(String consumer, String id, int times) {
        var letter = find(consumer, id);
        var uniqueKey = letter.properties().get(PropertyNames.UNIQUE_KEY);
        var known = history(consumer, id, uniqueKey);
        // A redrive is acknowledged before its copy is indexed here.
        for (int polls = 1; known.timesMillis().size() < times && polls < MAX_POLLS; polls++) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            known = history(consumer, id, uniqueKey);
        }
        int before = known.timesMillis().size();
        if (before != times) throw repeated("the message was redriven " + before + " times, not " + times);
        return send(known.redrive(letter));
    }

    private static Problem repeated(String why) {
        return new Problem(409, "Sent again already", why, "reload the dead letters before you redrive it again");
    }

    StoredMessage find(String consumer, String id) {
        return Problem.checked(
                        "specify the id of a dead letter",
                        () -> cluster.find(MessageId.parse(id).physicalOffset()))
                .filter(found -> found.topic().equals(Names.deadLetterTopic(consumer)))
                .orElseThrow(() -> new Problem(
                        404,
                        "No such dead letter",
                        "consumer group " + consumer + " has no dead letter " + id,
                        "retention may have deleted it, or it is in another group"));
    }

    private RedriveResult send(Redrive redrive) {
        var letter = redrive.letter();
        var topic = Names.retryTopic(redrive.group());
        var shard = cluster.shardName(ClusterQueries.shardOf(letter.physicalOffset()));
        return switch (cluster.submit(shard, redrive, letter.bornHost().toAddress())
                .awaitOutcome()) {
            case CallOutcome.Done<?> _ -> new RedriveResult(topic, shard, true);
            case CallOutcome.Unconfirmed<?> _ -> new RedriveResult(topic, shard, false);
            case CallOutcome.Rejected<?>(var reason, var message) ->
                throw reason == CallOutcome.Reason.CONFLICT
                        ? repeated(message)
                        : new Problem(409, "Not sent again", message, "see the reason; nothing was stored");
            case CallOutcome.Unknown<?> _ ->
                throw new Problem(
                        504,
                        "Outcome not known",
                        "the leader of " + shard + " did not respond, so the message may or may not have been redriven",
                        "reload the dead letters: they show which were redriven");
        };
    }
}
