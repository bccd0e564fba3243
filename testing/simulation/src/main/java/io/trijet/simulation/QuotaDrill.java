// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.NodeActivity;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.simulation.checker.QueueId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Exceeds the quotas of a topic and of a consumer group. A client that awaits its responses is slowed to the rate, one
/// that does not is rejected, and a rejected send is not stored.
final class QuotaDrill implements Drill {
    private static final String GROUP = "metered";

    private final ScenarioCluster stage;
    private final BlockingClient client;
    private final QueueId queue;
    private final int perSecond;
    private final List<String> acknowledged = new ArrayList<>();

    QuotaDrill(ScenarioCluster stage) {
        this.stage = stage;
        client = new BlockingClient(stage, "metered");
        queue = stage.createQueue("metered", ClientRequests.KEPT, GROUP);
        perSecond = stage.chance.nextInt(4, 12);
    }

    @Override
    public void run() {
        set("topic:" + queue.topic(), QuotaKind.MESSAGES_IN, perSecond);
        set("group:" + GROUP, QuotaKind.MESSAGES_OUT, perSecond);
        set("group:" + GROUP, QuotaKind.CONNECTIONS, 1);
        var node = stage.any(stage.cluster.members());
        checkRate("sends", () -> {
            acknowledged.add("polite-" + acknowledged.size());
            return client.call(node, send(acknowledged.getLast()));
        });
        var pull = ClientRequests.with(ClientRequests.pull(GROUP, queue, 0, 0), "maxMsgNums", "1");
        checkRate("pulls", () -> client.call(node, pull));
        var second = new BlockingClient(stage, "second connection").call(node, pull);
        stage.require("a connection above the quota is rejected", isOverQuota(second), second.code());
        checkReported(node);
        recheck();
    }

    private void set(String scope, QuotaKind kind, int value) {
        var change = new SettingsChange(new TreeMap<>(Map.of(kind.key(), kind.text(value))), List.of());
        client.succeed(
                SimulatedCluster.SHARD,
                ClientRequests.of(RequestCode.CHANGE_SETTINGS, Fields.of("scope", scope), change.encode()));
    }

    /// Sends three seconds' worth of requests, and checks that they are throttled. An idle client may use one
    /// second's worth at once.
    private void checkRate(String what, Supplier<Frame> request) {
        long began = stage.world.nanos();
        for (int number = 0; number < 3 * perSecond; number++)
            stage.expect("throttled " + what + " succeed", request.get().code(), ResponseCode.SUCCESS);
        long millis = (stage.world.nanos() - began) / RunPlan.MILLI;
        stage.require(what + " are slowed to their quota", millis > 1_500 && millis < 3_500, millis + " ms");
    }

    private void checkReported(SimulatedMember node) {
        var activity = stage.askAsConsole(node, queue.broker(), new ConsoleRequest.DescribeNodeActivity(0, 0));
        var expected = Set.of("topic:" + queue.topic(), "group:" + GROUP);
        var shown = activity.throttled().stream().map(NodeActivity.Throttled::who);
        stage.expect("the console shows who is throttled", shown.collect(Collectors.toSet()), expected);
        var counted = node.broker().orElseThrow().quotaViolations().stream()
                .map(total -> total.who().toString());
        stage.expect("the metrics show who is throttled", counted.collect(Collectors.toSet()), expected);
    }

    /// Sends five seconds' worth of messages at once, and checks that the excess is rejected and not stored.
    @Override
    public void recheck() {
        var node = stage.any(stage.cluster.members());
        var ids = IntStream.range(0, 5 * perSecond)
                .mapToObj(number -> "hasty-" + stage.world.nanos() + "-" + number)
                .toList();
        var responses = client.callAll(node, ids.stream().map(this::send).toList());
        for (int number = 0; number < ids.size(); number++)
            if (responses.get(number).code() == ResponseCode.SUCCESS) acknowledged.add(ids.get(number));
        long rejectedCount = responses.stream().filter(QuotaDrill::isOverQuota).count();
        stage.require("sends far above a quota are rejected", rejectedCount >= 2L * perSecond, rejectedCount);
        stage.expect(
                "only the sends within a quota are stored",
                new TreeSet<>(BlockingClient.ids(client.read(queue))),
                new TreeSet<>(acknowledged));
    }

    private SimulatedClient.RequestSpec send(String id) {
        return ClientRequests.send(queue, id, 8, MessageProperties.NONE);
    }

    private static boolean isOverQuota(Frame response) {
        return String.valueOf(response.remark()).startsWith("[QUOTA]");
    }
}
