// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import static io.trijet.broker.ConsumerWorld.SECOND;
import static io.trijet.broker.ConsumerWorld.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.ClientLine;
import io.trijet.broker.ConsumerWorld;
import io.trijet.broker.ConsumerWorld.Node;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.name.Language;
import io.trijet.replication.ReplicationMode;
import java.util.List;
import java.util.stream.IntStream;

/// Three `raft` nodes, and ordered consumers of group `g` that compete for the one queue of topic `T`.
final class LockWorld {
    final ConsumerWorld nodes;

    LockWorld() {
        this(ConsumerWorld.of(ReplicationMode.RAFT, 3));
    }

    LockWorld(ConsumerWorld nodes) {
        this.nodes = nodes;
        nodes.createTopic("T", 1);
    }

    Node follower(int index) {
        return IntStream.range(0, 3)
                .mapToObj(nodes::node)
                .filter(node -> node != nodes.leader())
                .toList()
                .get(index);
    }

    void passSeconds(int seconds) {
        nodes.world.runFor(seconds * SECOND);
    }

    void transferTo(Node next) {
        nodes.leader().broker().transfer(SHARD, next.machine.id(), _ -> {});
        assertThat(nodes.world.runUntil(next::leads, 5 * SECOND)).isTrue();
    }

    /// Lets a new client ask the leader each second, and returns the seconds from `fromNanos` until it has the lock.
    long secondsUntilTaken(long fromNanos) {
        for (int i = 0; i < 200; i++) {
            if (new Consumer("next", nodes.leader()).lock()) return (nodes.world.nanos() - fromNanos) / SECOND;
            passSeconds(1);
        }
        throw new AssertionError("the lock never became free");
    }

    boolean isFree() {
        return new Consumer("next", nodes.leader()).lock();
    }

    /// Connects a consumer, and registers it.
    Consumer join(String id, Node node) {
        var consumer = new Consumer(id, node);
        consumer.heartbeat();
        return consumer;
    }

    /// One connection of a consumer.
    final class Consumer {
        final ClientLine line = nodes.connect();
        Language language = Language.JAVA;
        private final String id;
        private final Node node;

        Consumer(String id, Node node) {
            this.id = id;
            this.node = node;
        }

        void heartbeat() {
            nodes.heartbeat(node, line, id, "g", "T", "*");
        }

        void unregister() {
            nodes.ask(node, line, RequestCode.UNREGISTER_CLIENT, Fields.of("clientID", id, "consumerGroup", "g"));
        }

        boolean lock() {
            return isGranted(postLock());
        }

        boolean isGranted(int opaque) {
            nodes.world.runUntil(() -> line.answer(opaque).isPresent(), 5 * SECOND);
            var body = line.answer(opaque).orElseThrow().body();
            return !LockedQueues.fromJson(Json.read(body)).queues().isEmpty();
        }

        int postLock() {
            return post(RequestCode.LOCK_BATCH_MQ, 0);
        }

        void postUnlock() {
            post(RequestCode.UNLOCK_BATCH_MQ, Frame.ONE_WAY);
        }

        long notifications() {
            return line.pushes().stream()
                    .filter(push -> push.code() == RequestCode.NOTIFY_CONSUMER_IDS_CHANGED)
                    .count();
        }

        private int post(int code, int flag) {
            var body = new QueueLockRequest("g", id, List.of(new MessageQueue("T", SHARD, 0))).encode();
            int opaque = line.nextOpaque();
            var frame = new Frame(
                    HeaderEncoding.JSON, code, language, FrameCodec.VERSION, opaque, flag, null, Fields.NONE, body);
            node.lane().post(() -> node.broker().handle(frame, line));
            return opaque;
        }
    }
}
