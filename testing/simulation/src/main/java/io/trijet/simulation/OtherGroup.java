// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Limits;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupRetryPolicy;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.simulation.checker.DeliveryLedger;
import io.trijet.simulation.checker.Violation;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// A consumer group of `OtherClientLoad`: push consumers of one library, in processes that come and go. Their listener
/// is sometimes slow, and fails many messages a few times. Owned by the simulator's thread.
///
/// The listener must get every acknowledged message that the group's filter matches until it succeeds, and no other.
final class OtherGroup implements ListenerCalls.Listener {
    private static final int MAX_FAILURES = 3;
    private static final long MAX_WORK_MILLIS = 4_000;

    /// A message that the filter matches, with the number of calls that are still to fail.
    private record Wanted(int bodyDigest, int failureCount) {}

    final String name;
    final DeliveryLedger ledger;
    private final SimulatedCluster cluster;
    private final RemotingLibrary library;
    private final String label;
    private final RandomGenerator chance;
    private final ConsumerSettings settings;
    private final GroupChecks checks;
    private final Consumer<Violation> violated;
    private final Map<String, Wanted> wanted = new HashMap<>();
    private final List<ConsumerProcess> processes = new ArrayList<>();
    private int startedCount;

    OtherGroup(SimulatedCluster cluster, RemotingLibrary library, String topic, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.library = library;
        this.violated = violated;
        var prefix = library.name().toLowerCase(Locale.ROOT);
        chance = cluster.world().random("other group " + prefix);
        name = DrawnNames.draw(chance, prefix, Limits.DEFAULT.groupChars());
        settings = new ConsumerSettings(
                new TreeMap<>(Map.of(topic, OtherClientLoad.QUEUE_COUNT)),
                false,
                chance.nextInt(4) == 0 ? ConsumeFrom.CONSUME_FROM_FIRST_OFFSET : ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                0,
                false,
                MessageFilter.draw(chance, library.hasSqlFilters()),
                Optional.of(this));
        label = "the " + library + " group with the filter '"
                + settings.filter().expression() + "'";
        ledger = new DeliveryLedger(label, violated);
        checks = new GroupChecks(cluster.world(), name, false, violated);
    }

    GroupConfig config() {
        var delays = new GroupRetryPolicy.Customized(List.of(chance.nextLong(1, 1_000)));
        return GroupConfig.named(name)
                .with(JsonObject.builder()
                        .put("groupRetryPolicy", delays.toJson())
                        .build());
    }

    /// Starts a process with a new client id, which may sort before or after the others.
    void startProcess(PolledRoutes routes) {
        var prefix = (char) ('a' + chance.nextInt(26)) + "-" + library + "@" + startedCount++;
        var id = DrawnNames.draw(chance, prefix, DrawnNames.MAX_CLIENT_ID_CHARS);
        var process = new RemotingConsumerProcess(new RemotingInstance(cluster, routes, id, library), checks, settings);
        processes.add(process);
        routes.refresh(() -> {
            if (!process.hasExited()) process.start();
        });
    }

    /// Kills the oldest process, or shuts it down cleanly.
    void endProcess() {
        var oldest = processes.removeFirst();
        if (chance.nextBoolean()) oldest.kill();
        else oldest.stopAfter(0);
    }

    boolean isConsuming() {
        return processes.stream().allMatch(ConsumerProcess::isConsuming);
    }

    void stop() {
        processes.forEach(ConsumerProcess::kill);
    }

    /// Called before a message is sent.
    void sending(String id, MemorySegment body, MessageProperties properties) {
        if (!settings.filter().meaning().test(properties)) return;
        wanted.put(id, new Wanted(MessageBodies.digest(body), chance.nextInt(MAX_FAILURES + 1)));
    }

    /// Called when a send was acknowledged and its local transaction, if any, has committed.
    void acknowledged(String id) {
        if (wanted.containsKey(id)) ledger.acknowledged(id);
    }

    @Override
    public long workMillis() {
        return chance.nextLong(chance.nextInt(4) == 0 ? MAX_WORK_MILLIS : 50);
    }

    @Override
    public boolean consume(StoredMessage message) {
        var id = ClientRequests.id(message);
        var expected = wanted.get(id);
        if (expected == null || expected.bodyDigest != MessageBodies.digest(message.body())) {
            violated.accept(new Violation(
                    "a consumer gets only intact messages that its filter matches",
                    label + " got " + id + " with " + message.properties()));
            return true;
        }
        if (message.reconsumeTimes() > 0) cluster.situations().met(Situation.OTHER_CLIENT_RETRIED);
        if (expected.failureCount == 0) ledger.consumed(id);
        else wanted.put(id, new Wanted(expected.bodyDigest, expected.failureCount - 1));
        return expected.failureCount == 0;
    }
}
