// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.trijet.api.answer.NodeRows.TopicRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Members, topics and consumer groups as the console shows them: the responses under `/v1/console`.
public final class ConsolePages {
    private ConsolePages() {}

    /// Whether the caller may see messages and change something. Of the consumer group that was named: whether it may
    /// read and redrive its dead letters, and reset and pause it. `person` has logged in at the provider.
    public record CallerAccess(
            boolean mayChange,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String why,
            boolean mayRedrive,
            boolean mayChangeGroup,
            Optional<String> person) {}

    /// `node` is the one that answered, and `warnings` are its own.
    public record Members(
            String cluster,
            String node,
            List<Member> members,
            @JsonProperty("groups") List<BrokerName> shards,
            List<String> warnings,
            List<StuckGroup> stuck,
            List<FailingGroup> failing) {}

    /// A consumer group in which nearly every attempt of the last minute has failed.
    public record FailingGroup(String consumer, long attempts, long failed) {}

    /// A consumer group that is not paused, and has not moved in a queue for so long although messages wait there.
    public record StuckGroup(String consumer, long standsMillis) {}

    /// Values that nobody reported for a member are empty.
    public record Member(
            String node,
            boolean answers,
            String state,
            long silentMillis,
            Optional<Long> startedAtMillis,
            Optional<Double> diskUsed,
            List<String> refusals,
            Optional<Double> messagesInPerSecond,
            Optional<Double> messagesOutPerSecond) {}

    public record BrokerName(
            @JsonProperty("group") String brokerName,
            String mode,
            Optional<String> leader,
            long term,
            List<Copy> replicas) {}

    /// A broker name's replica on one member.
    public record Copy(String node, Optional<Long> end, Optional<Long> lagBytes, Optional<Boolean> inSync) {}

    /// A part of the topics; `count` is how many there are.
    public record TopicList(int count, List<TopicRow> topics) {}

    /// `attributes` are those of RocketMQ that the topic has, such as `reserve.time`. `missing` are the nodes whose
    /// producers are not listed. `consumers` may lack groups that consume only `missingBrokerNames`.
    public record TopicPage(
            @JsonUnwrapped TopicRow topic,
            Map<String, String> attributes,
            List<TopicQueue> queues,
            List<TopicConsumer> consumers,
            List<TopicProducer> producers,
            List<String> missing,
            List<String> missingBrokerNames) {
        /// Empty if the list of consumer groups is complete.
        public Optional<String> warning() {
            return missingGroups(missingBrokerNames);
        }
    }

    /// The warning for a list of consumer groups to which these broker names did not contribute.
    public static Optional<String> missingGroups(List<String> brokerNames) {
        if (brokerNames.isEmpty()) return Optional.empty();
        return Optional.of("consumer groups may be missing: no response from " + String.join(", ", brokerNames));
    }

    /// `sender` is a user or, without users, a producer group. `perSecond` are messages of the last minute, `messages`
    /// those of the last day.
    public record TopicProducer(String sender, String host, double perSecond, long messages) {}

    public record TopicQueue(@JsonProperty("group") String brokerName, int queue, long minOffset, long maxOffset) {}

    public record TopicConsumer(String consumer, long lag) {}

    /// One page of the entries that had traffic in the last day; `count` is the total. `missing` are the nodes that
    /// did not report their counts.
    public record TrafficList(int count, List<TrafficRow> rows, List<String> missing) {}

    public record TrafficRow(String name, long messages, long bytes) {}

    /// A part of the consumer groups; `count` is how many there are.
    public record ConsumerList(int count, List<ConsumerSummary> consumers) {}

    /// `waitingSinceMillis` is when the oldest message was stored that the group has yet to read. The lag of a group
    /// that `broadcasts` is known to its clients only. `totals` are empty if its account is unknown.
    public record ConsumerSummary(
            String consumer,
            Optional<Long> lag,
            Optional<Long> waitingSinceMillis,
            int clients,
            long deadLetters,
            boolean paused,
            boolean broadcasts,
            List<LagCause> causes,
            Optional<GroupAccount.AccountTotals> totals) {}

    /// Why a group is behind: a word for programs, and a sentence for people.
    /// `messageId` identifies the message that holds up a queue.
    public record LagCause(String kind, String text, Optional<String> messageId) {
        public LagCause(String kind, String text) {
            this(kind, text, Optional.empty());
        }
    }

    /// The rates are messages of the last minute; empty if a leader did not answer. `quotas` are the group's own.
    /// `missing` are the broker names that did not respond.
    public record ConsumerPage(
            @JsonUnwrapped ConsumerSummary consumer,
            Optional<List<ConsumedQueue>> queues,
            List<ConnectedClient> connected,
            Optional<Double> sentPerSecond,
            Optional<Double> deliveredPerSecond,
            Map<String, String> quotas,
            List<String> missing,
            Optional<GroupAccount> account) {}

    /// Of the `lag`, `inFlight` messages are popped and not acknowledged, and `retried` of these more than once.
    /// `owner` is the client that has locked it, or pulled it last. `standsMillis` is how long the group has not
    /// moved in it although messages wait or, if `held`, how long a POP consumer has been working on the oldest
    /// one, whose id is `oldestId`.
    public record ConsumedQueue(
            String topic,
            @JsonProperty("group") String brokerName,
            int queue,
            long next,
            long end,
            long lag,
            long inFlight,
            long retried,
            Optional<Long> waitingSinceMillis,
            Optional<String> owner,
            boolean locked,
            long standsMillis,
            boolean held,
            Optional<String> oldestId) {
        /// For people: `orders/broker-a/3`.
        public String label() {
            return topic + "/" + brokerName + "/" + queue;
        }
    }

    public record ConnectedClient(
            String client,
            String address,
            String language,
            int version,
            Optional<String> release,
            List<ClientSubscription> subscriptions) {}

    /// `expression` is of tags, or of SQL.
    public record ClientSubscription(String topic, String expression) {}
}
