// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.simulation.checker.QueueId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A producing application of `OtherClientLoad`, with a producer group of its own and at most one process at a time.
/// It sends each message once, and its transactions' outcomes outlive its processes. Owned by the simulator's thread.
final class OtherProducer {
    private static final int MAX_PADDING_BYTES = 200;

    private final SimulatedCluster cluster;
    private final String name;
    private final String producerGroup;
    private final RandomGenerator chance;
    private final RemotingLibrary library;
    private final List<OtherGroup> groups;
    private final Map<String, Boolean> isCommitted = new HashMap<>();
    /// The transactions whose half message has got no response yet.
    private final Set<String> unanswered = new TreeSet<>();

    private final Set<String> checked = new HashSet<>();
    private Optional<RemotingInstance> process = Optional.empty();
    private int startedCount;
    private int sentCount;

    OtherProducer(SimulatedCluster cluster, String name, List<OtherGroup> groups) {
        this.cluster = cluster;
        this.name = name;
        this.groups = groups;
        chance = cluster.world().random("other producer " + name);
        producerGroup = DrawnNames.draw(chance, name, Limits.DEFAULT.groupChars());
        library = List.of(RemotingLibrary.values()).get(chance.nextInt(RemotingLibrary.values().length));
    }

    /// Replaces the process, if one runs, by a new one.
    void restart(PolledRoutes routes) {
        exit();
        var id = DrawnNames.draw(chance, name + "@" + startedCount++, DrawnNames.MAX_CLIENT_ID_CHARS);
        var started = new RemotingInstance(cluster, routes, id, library);
        process = Optional.of(started);
        started.whenChecked(this::answerCheck);
        routes.refresh(() -> started.after(0, () -> started.startProducer(producerGroup)));
    }

    /// Kills the process. Local transactions that have not begun count as rolled back.
    void exit() {
        process.ifPresent(RemotingInstance::exit);
        process = Optional.empty();
        List.copyOf(unanswered).forEach(id -> decide(id, false));
    }

    void send(QueueId queue) {
        var id = nextId();
        send(queue, id, MessageFilter.drawProperties(chance), response -> {
            if (ClientProcess.isSuccess(response)) groups.forEach(group -> group.acknowledged(id));
        });
    }

    /// Sends a half message and, if that is acknowledged, ends the local transaction and reports its outcome
    /// `reportCount` times. `then` receives the id of an acknowledged message.
    void transact(QueueId queue, boolean commits, int reportCount, Consumer<Optional<String>> then) {
        var id = nextId();
        var half = MessageFilter.drawProperties(chance)
                .with(PropertyNames.TRANSACTION_PREPARED, "true")
                .with(PropertyNames.PRODUCER_GROUP, producerGroup);
        unanswered.add(id);
        send(queue, id, half, response -> {
            boolean isStored = ClientProcess.isSuccess(response);
            decide(id, commits && isStored);
            for (int i = 0; isStored && i < reportCount; i++) report(queue.broker(), id, response.orElseThrow());
            then.accept(Optional.of(id).filter(_ -> isStored));
        });
    }

    boolean wasChecked(String id) {
        return checked.contains(id);
    }

    private String nextId() {
        return name + "-" + sentCount++;
    }

    private void send(QueueId queue, String id, MessageProperties properties, Consumer<Optional<Frame>> then) {
        var request = ClientRequests.send(queue, id, chance.nextInt(MAX_PADDING_BYTES), properties);
        for (var group : groups) group.sending(id, request.body(), properties);
        process.orElseThrow().channels.call(queue.broker(), library.adapted(request), then);
    }

    private void decide(String id, boolean commits) {
        unanswered.remove(id);
        isCommitted.put(id, commits);
        for (var group : groups) {
            if (commits) group.acknowledged(id);
            else group.ledger.rolledBack(id);
        }
    }

    private void report(String shard, String id, Frame sent) {
        long physicalOffset = MessageId.parse(
                        Objects.requireNonNull(sent.fields().get("msgId")))
                .physicalOffset();
        report(shard, id, SimulatedConsumer.number(sent, "queueOffset"), physicalOffset, shard);
    }

    /// Responds on the connection on which the check has arrived, which may be that of another shard.
    private void answerCheck(String shard, Frame check) {
        var id = String.valueOf(check.fields().get("msgId"));
        if (!isCommitted.containsKey(id)) return;
        checked.add(id);
        report(
                shard,
                id,
                SimulatedConsumer.number(check, "tranStateTableOffset"),
                SimulatedConsumer.number(check, "commitLogOffset"),
                String.valueOf(check.fields().get("bname")));
    }

    private void report(String port, String id, long queueOffset, long physicalOffset, String brokerName) {
        boolean commits = isCommitted.getOrDefault(id, false);
        var fields = Fields.builder()
                .add("producerGroup", producerGroup)
                .add("tranStateTableOffset", queueOffset)
                .add("commitLogOffset", physicalOffset)
                .add(
                        "commitOrRollback",
                        commits ? MessageSysFlag.TRANSACTION_COMMIT : MessageSysFlag.TRANSACTION_ROLLBACK)
                .add("msgId", id)
                .add("bname", brokerName);
        process.orElseThrow()
                .channels
                .sendOneWay(port, library.adapted(ClientRequests.of(RequestCode.END_TRANSACTION, fields)));
    }
}
