// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.shard.index.MessageKeys;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.request.Exchange;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.KeyIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Rejects the redrive of a dead letter if the log has a copy of it that the operator has not seen. A request that
/// arrives twice, even at different nodes, therefore stores one copy.
///
/// Owned by the shard's lane. Copies are found by their unique key; those appended in this term are tracked in memory
/// until they are indexed.
public final class RedriveGuard {
    /// The name of a header field in redrive requests. Its value is the log position up to which the sender has
    /// checked for earlier redrives of the same dead letter.
    public static final String KNOWN_UNTIL = "trijetRedriveAfter";

    private static final int MAX_HITS = 64;
    /// The largest size of the property that names a dead letter's topic, with its two separators.
    private static final int MAX_ORIGIN_BYTES =
            PropertyNames.RETRY_TOPIC.length() + Limits.DEFAULT.derivedTopicChars() + 2;

    private record Appended(long term, long end) {}

    private final ShardLeadership leadership;
    private final Log log;
    private final ConsumeQueues queues;
    private final KeyIndex keys;
    private final MessageFinder finder;

    /// The redrives that were appended but may not be indexed yet, by dead letter id.
    private final Map<String, Appended> unindexed = new HashMap<>();

    public RedriveGuard(
            ShardLeadership leadership, Log log, ConsumeQueues queues, KeyIndex keys, MessageFinder finder) {
        this.leadership = leadership;
        this.log = log;
        this.queues = queues;
        this.keys = keys;
        this.finder = finder;
    }

    static boolean isRedrive(Request.Send send) {
        return send.producerGroup().equals(Names.OPERATOR_PRODUCER) && Names.isRetryTopic(send.topic());
    }

    /// Returns the error response if the redrive must be rejected. Requests from nodes of earlier versions lack
    /// `KNOWN_UNTIL`, and are not checked for repetition.
    Optional<Response> rejection(Request.Send redrive, Exchange exchange) throws ColdReadException {
        if (hasLostOrigin(redrive.properties()))
            return reject(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "the dead letter's properties were too full to name its topic: send the message again yourself");
        var known = exchange.request().fields().get(KNOWN_UNTIL);
        if (known == null) return Optional.empty();
        if (!known.matches("[0-9]{1,18}"))
            return reject(ResponseCode.INVALID_PARAMETER, KNOWN_UNTIL + " is not a position");
        if (!leadership.isTermSafe())
            return reject(ResponseCode.SERVICE_NOT_AVAILABLE, "the leader is not ready yet: retry shortly");
        forgetIndexed();
        boolean isRepeated = unindexed.containsKey(letter(redrive))
                || hasCopyAfter(redrive, Math.max(Long.parseLong(known), queues.servedFrom(redrive.topic())));
        return isRepeated
                ? reject(ResponseCode.ILLEGAL_OPERATION, "the dead letter has just been redriven")
                : Optional.empty();
    }

    /// Returns true if the dead letter's topic may have been omitted for lack of space. No pop would receive its
    /// copy.
    private static boolean hasLostOrigin(MessageProperties properties) {
        return !properties.contains(PropertyNames.RETRY_TOPIC)
                && properties.encodedBytes() > MessageProperties.MAX_BYTES - MAX_ORIGIN_BYTES;
    }

    /// Records that a dead letter was redriven. Must be called right after the redrive's records are appended,
    /// because it takes their position from the log's end.
    void appended(Request.Send redrive) {
        forgetIndexed();
        unindexed.put(letter(redrive), new Appended(leadership.term(), log.end()));
    }

    private void forgetIndexed() {
        unindexed.values().removeIf(copy -> copy.term != leadership.term() || leadership.hasIndexed(copy.end));
    }

    private boolean hasCopyAfter(Request.Send redrive, long position) throws ColdReadException {
        var key = redrive.properties().get(PropertyNames.UNIQUE_KEY).orElse("");
        try {
            return CachedReads.attempt(() ->
                    keys.queryFrom(MessageKeys.indexed(redrive.topic(), key), MAX_HITS, position).stream()
                            .flatMap(hit -> finder.bytesAt(hit.record(), hit.position()).stream())
                            .anyMatch(message -> isCopyOf(letter(redrive), MessageCodec.decode(message, 0))));
        } catch (IOException e) {
            throw new UncheckedIOException("redrive of " + letter(redrive), e);
        }
    }

    /// Returns true if the message is a redriven copy of the dead letter. Retries of that copy carry the same id,
    /// but have a nonzero retry count.
    public static boolean isCopyOf(String letter, StoredMessage message) {
        return message.reconsumeTimes() == 0
                && message.properties().get(PropertyNames.SENT_AGAIN_FROM).equals(Optional.of(letter));
    }

    private static String letter(Request.Send redrive) {
        return redrive.properties().get(PropertyNames.SENT_AGAIN_FROM).orElse("");
    }

    private static Optional<Response> reject(int code, String why) {
        return Optional.of(Response.reject(code, why));
    }
}
