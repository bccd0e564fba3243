// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.trijet.api.answer.NodeRows.TopicRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Members, topics and consumer groups as the console shows them: answers below `/v1/console`.
public final class ConsolePages {
    private ConsolePages() {}

    /// Whether the caller may see messages and change something.
    public record CallerAccess(
            boolean mayChange,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String why) {}

    /// `node` is the one that answered, and `warnings` are its own.
    public record Members(
            String cluster, String node, List<Member> members, List<BrokerName> groups, List<String> warnings) {}

    /// What nobody told of a member is empty.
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

    public record BrokerName(String group, String mode, Optional<String> leader, long term, List<Copy> replicas) {}

    /// A broker name's replica on one member.
    public record Copy(String node, Optional<Long> end, Optional<Long> lagBytes, Optional<Boolean> inSync) {}

    /// A part of the topics; `count` is how many there are.
    public record TopicList(int count, List<TopicRow> topics) {}

    /// `attributes` are those of RocketMQ that the topic has, such as `reserve.time`.
    public record TopicPage(
            @JsonUnwrapped TopicRow topic,
            Map<String, String> attributes,
            List<TopicQueue> queues,
            List<TopicConsumer> consumers) {}

    public record TopicQueue(String group, int queue, long minOffset, long maxOffset) {}

    public record TopicConsumer(String consumer, long lag) {}

    /// A part of those that had traffic over the last day; `count` is how many there are. `missing` are the nodes
    /// that did not tell what they counted.
    public record TrafficList(int count, List<TrafficRow> rows, List<String> missing) {}

    public record TrafficRow(String name, long messages, long bytes) {}

    /// A part of the consumer groups; `count` is how many there are.
    public record ConsumerList(int count, List<ConsumerSummary> consumers) {}

    /// `waitingSinceMillis` is when the oldest message was stored that the group has yet to read.
    public record ConsumerSummary(
            String consumer, Optional<Long> lag, Optional<Long> waitingSinceMillis, int clients, long deadLetters) {}

    public record ConsumerPage(
            @JsonUnwrapped ConsumerSummary consumer,
            Optional<List<ConsumedQueue>> queues,
            List<ConnectedClient> connected) {}

    /// Of the `lag`, `inFlight` messages are popped and not acknowledged, and `retried` of these more than once.
    public record ConsumedQueue(
            String topic,
            String group,
            int queue,
            long next,
            long end,
            long lag,
            long inFlight,
            long retried,
            Optional<Long> waitingSinceMillis) {}

    public record ConnectedClient(String client, String address, String language, int version) {}
}
