// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard;

import io.trijet.environment.Metric;

/// Metrics of the broker.
public enum BrokerMetric implements Metric {
    MESSAGES_IN(Unit.COUNT, "Messages appended for producers."),
    MESSAGE_BYTES_IN(Unit.BYTES, "Bytes that producers' messages took in the log."),
    SENDS_REFUSED(Unit.COUNT, "Send requests refused by a rule."),
    OFFSETS_DISTRUSTED(
            Unit.COUNT, "Pulls and commits after a forced recovery whose offset may count messages that were lost."),
    SENDS_REFUSED_TRANSACTIONAL(
            Unit.COUNT, "Transactional messages refused: too many are undecided, or they are delayed or in a batch."),
    SENDS_REFUSED_DELAYED(Unit.COUNT, "Delayed and timed messages refused: too far ahead, too many, or in a batch."),
    SENDS_REFUSED_PRIORITY(Unit.COUNT, "Batches refused because a message in them has the priority of another queue."),
    SENDS_REFUSED_LITE_TOPIC(Unit.COUNT, "Messages for lite topics refused: these are not built yet."),
    SENDS_REFUSED_TOO_LARGE(Unit.COUNT, "Messages refused because their body or properties are too large."),
    SENDS_REFUSED_OTHER(Unit.COUNT, "Send requests refused for another reason, as a topic that does not exist."),
    SENDS_REFUSED_ONE_WAY(Unit.COUNT, "Send requests refused whose sender was not told: it sent them one-way."),
    SENDS_BUSY(Unit.COUNT, "Send requests refused because too many wait to become safe."),
    SENDS_WAITING(Kind.GAUGE, Unit.COUNT, "Records that wait to become safe."),
    TOPICS_CREATED_BY_SENDS(Unit.COUNT, "Topics created because somebody sent to them."),
    MESSAGES_OUT(Unit.COUNT, "Messages given to pulls."),
    MESSAGE_BYTES_OUT(Unit.BYTES, "Bytes of messages given to pulls."),
    DAMAGED_READS(Unit.COUNT, "Times a message was not served because its bytes are damaged."),
    PULLS_WAITING(Kind.GAUGE, Unit.COUNT, "Pulls that wait for messages."),
    PULLS_REFUSED(Unit.COUNT, "Pulls refused by a rule."),
    PULLS_TOO_MANY(Unit.COUNT, "Pulls refused because too many wait."),
    POPPED_INVISIBLE(
            Kind.GAUGE, Unit.COUNT, "Messages popped and not acknowledged, of the groups that this node leads."),
    POP_RENEWALS(Unit.COUNT, "Requests that keep a message invisible while a version 5 push consumer works on it."),
    POP_RELEASED(
            Unit.COUNT,
            "Popped messages that were made visible early: their version 5 consumer has gone, or did not get them."),
    POP_SKIPPED(Unit.COUNT, "Messages that pops skipped because they did not match the filter."),
    POPPED_GONE(Unit.COUNT, "Messages that retention deleted before a consumer that popped them acknowledged them."),
    MESSAGES_SENT_BACK(Unit.COUNT, "Messages that consumers failed to process, stored for another try."),
    MESSAGES_DEAD(Unit.COUNT, "Messages that failed too often, stored as dead letters."),
    TRANSACTIONS_PENDING(
            Kind.GAUGE, Unit.COUNT, "Half messages without a decision, of the broker names that this node leads."),
    TRANSACTIONS_COMMITTED(Unit.COUNT, "Transactions committed: their messages are delivered."),
    TRANSACTIONS_ROLLED_BACK(Unit.COUNT, "Transactions rolled back: their messages are not delivered."),
    TRANSACTIONS_UNDECIDED(Unit.COUNT, "Half messages moved to TRANS_CHECK_MAX_TIME_TOPIC after the last check."),
    TRANSACTION_DECISIONS_IGNORED(Unit.COUNT, "Decisions on transactions that came late, twice or for none."),
    TRANSACTION_CHECKS(Unit.COUNT, "Times a producer was to be asked what became of its transaction."),
    TRANSACTION_CHECKS_UNHEARD(Unit.COUNT, "Times no producer of the group was connected to be asked."),
    DELAYED_SCHEDULED(Unit.COUNT, "Messages stored for a later time, retries among them."),
    DELAYED_DELIVERED(Unit.COUNT, "Messages delivered when their time came."),
    DELAYED_RECALLED(Unit.COUNT, "Messages that a producer recalled before their time."),
    DELAYED_COPIED(Unit.COUNT, "Waiting messages stored once more, so that old parts of the log can be deleted."),
    DELAYED_PENDING(
            Kind.GAUGE, Unit.COUNT, "Messages that wait for their time, of the broker names that this node leads."),
    DELAYED_LATENESS(
            Kind.GAUGE,
            Unit.NANOS,
            "For how long the next delayed message has been due, of all broker names together."),
    CLIENTS(Kind.GAUGE, Unit.COUNT, "Clients that are registered."),
    CLIENTS_NOT_TOLD(Unit.COUNT, "Times a client was not told of to the other nodes because it claims too much."),
    CLIENTS_EXPIRED(Unit.COUNT, "Clients forgotten because no heartbeat came."),
    HEARTBEATS_REFUSED(Unit.COUNT, "Heartbeats refused because they claim too much."),
    LOCKS_UNSAFE(Unit.COUNT, "Times a queue's new owner was not told because its record was not safe in time."),
    FOREIGN_BROKERS(Kind.GAUGE, Unit.COUNT, "Brokers of other clusters that are registered with this node."),
    FOREIGN_BROKERS_LOST(Unit.COUNT, "Times one of them was forgotten: its connection closed, or it was silent."),
    FOREIGN_BROKERS_REFUSED(Unit.COUNT, "Times one was not registered: its name is taken, or there are too many."),
    NAMES_NOT_OPENED(Unit.COUNT, "Times a new broker name could not be opened: its port is taken, or the disk fails."),
    REQUESTS_MALFORMED(Unit.COUNT, "Requests refused because a field is missing or wrong."),
    REQUESTS_DENIED(Unit.COUNT, "Requests that their sender may not send; permissive nodes serve them."),
    REQUESTS_UNKNOWN(Unit.COUNT, "Requests refused because their code is not spoken here."),
    REQUESTS_BUSY(Unit.COUNT, "Requests refused because the lane of their broker name was full."),
    REQUESTS_SLOWED_BY_QUOTA(Unit.COUNT, "Sends and pulls held back because somebody was above a quota."),
    REQUESTS_REFUSED_BY_QUOTA(Unit.COUNT, "Sends and pulls refused because somebody was far above a quota."),
    REQUESTS_FORWARDED(Unit.COUNT, "Requests handed over to a leader on another node."),
    REQUESTS_NOT_FORWARDED(Unit.COUNT, "Requests refused because too many wait for leaders on other nodes."),
    FORWARDED_WAITING(Kind.GAUGE, Unit.COUNT, "Requests that wait for the answer of a leader on another node."),
    FORWARDED_UNKNOWN(Unit.COUNT, "Requests that were handed over and whose outcome is not known."),
    FORWARDED_BACK(Unit.COUNT, "Requests that were handed over and came back undone."),
    ONE_WAY_REQUESTS_ABANDONED(Unit.COUNT, "One-way requests that no leader confirmed in time: they may be lost."),
    FORWARDED_TWICE(Unit.COUNT, "Requests of other nodes that came once more and were not served again."),
    REQUESTS_PARKED(Unit.COUNT, "Requests that had to wait for their broker name to have a leader."),
    REQUESTS_NOT_PARKED(Unit.COUNT, "Requests refused because too many wait for a leader."),
    DOORS_SHUT(Unit.COUNT, "Times clients were shut out: no majority, or the node's own disk did not keep up (raft)."),
    REQUESTS_TOO_EARLY(Unit.COUNT, "Connections closed because the node was not ready to serve."),
    CLIENTS_SENT_AWAY(Unit.COUNT, "Requests that came while the node was leaving: told to go elsewhere."),
    CLIENTS_MOVED(Unit.COUNT, "Clients that were told to connect to public-host again, to reach a better node."),
    CHECKPOINTS(Unit.COUNT, "Checkpoints of the broker state that were written."),
    REBUILDS(Unit.COUNT, "Times the broker state was rebuilt from a checkpoint."),
    DISK_USED_PERMILLE(Kind.GAUGE, Unit.COUNT, "How full the data disk is, in thousandths."),
    SENDS_REFUSED_DISK_FULL(Unit.COUNT, "Send requests refused because the disk is too full."),
    ARCHIVE_FILES_STORED(Unit.COUNT, "Files of kept messages that the archive has taken."),
    ARCHIVE_BYTES_STORED(Unit.BYTES, "Size of the files of kept messages that the archive has taken."),
    ARCHIVE_STORES_FAILED(Unit.COUNT, "Failed attempts to store such a file: the messages stay on the disks."),
    ARCHIVE_FILES_DELETED(Unit.COUNT, "Objects deleted from the archive because nobody needs them any more."),
    LOG_BYTES_DELETED(Unit.BYTES, "Bytes of the log deleted by retention.");

    @SuppressWarnings("ImmutableEnumChecker") // A record of constants.
    private final Definition definition;

    BrokerMetric(Unit unit, String meaning) {
        this(Kind.COUNTER, unit, meaning);
    }

    BrokerMetric(Kind kind, Unit unit, String meaning) {
        definition = new Definition(kind, unit, meaning);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
