// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Frame;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.simulation.checker.QueueId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// A process with a push consumer of the Java remoting client in POP mode, which pops from all queues of each shard.
/// Its polls and invisible times are shorter than the real client's. Owned by the simulator's thread.
final class PopConsumerProcess implements ConsumerProcess {
    private static final long POLL_MILLIS = 2_000;
    private static final long INVISIBLE_MILLIS = 10_000;
    private static final long BACKOFF_MILLIS = 1_000;

    private final RemotingInstance client;
    private final GroupChecks checks;
    private final String topic;
    private final ConsumeFrom from;
    private final Set<String> polled = new HashSet<>();

    PopConsumerProcess(RemotingInstance client, GroupChecks checks, String topic, ConsumeFrom from) {
        this.client = client;
        this.checks = checks;
        this.topic = topic;
        this.from = from;
    }

    @Override
    public void start() {
        client.shards.forEach(this::pop);
    }

    private void pop(String shard) {
        var pop = ClientRequests.pop(checks.group, new QueueId(shard, topic, -1), INVISIBLE_MILLIS, POLL_MILLIS);
        var initMode = from == ConsumeFrom.CONSUME_FROM_FIRST_OFFSET ? "0" : "1";
        client.channels.poll(
                shard, ClientRequests.with(pop, "initMode", initMode), response -> popped(shard, response));
    }

    private void popped(String shard, Optional<Frame> response) {
        int code = response.map(Frame::code).orElse(ResponseCode.SYSTEM_ERROR);
        boolean isServed = code == ResponseCode.SUCCESS || code == ResponseCode.POLLING_TIMEOUT;
        if (isServed) {
            polled.add(shard);
            checks.answered(topic);
        }
        if (code == ResponseCode.SUCCESS)
            PopProtocol.popped(shard, response.orElseThrow()).forEach(this::consume);
        client.after(isServed ? 0 : BACKOFF_MILLIS, () -> pop(shard));
    }

    private void consume(PopProtocol.Popped popped) {
        var queue = popped.given().queue();
        var message = popped.given().message();
        checks.consumed(client.id, message.id(), queue, message.queueOffset());
        client.channels.poll(queue.broker(), PopProtocol.acknowledge(checks.group, popped), _ -> {});
    }

    @Override
    public boolean isConsuming() {
        return polled.size() == client.shards.size();
    }

    @Override
    public void stopAfter(long millis) {
        client.after(millis, client::exit);
    }

    @Override
    public void kill() {
        client.exit();
    }

    @Override
    public boolean hasExited() {
        return client.hasExited();
    }
}
