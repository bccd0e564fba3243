// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicRoute;
import io.trijet.protocol.json.Json;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// One client's route for a topic: the response of the last node that it queried.
final class ClientRoutes {
    private static final long TIMEOUT_NANOS = 1_000 * RunPlan.MILLI;

    private final SimulatedClient caller;
    private final String topic;
    private final Map<String, SimulatedMember> leaders = new TreeMap<>();
    private final Map<String, List<SimulatedMember>> replicas = new TreeMap<>();

    ClientRoutes(SimulatedClient caller, String topic) {
        this.caller = caller;
        this.topic = topic;
    }

    /// Returns the shard's leader, or empty if the route names none.
    Optional<SimulatedMember> leader(String shard) {
        return Optional.ofNullable(leaders.get(shard));
    }

    /// Returns the shard's replicas, or an empty list if the route lacks the shard.
    List<SimulatedMember> replicas(String shard) {
        return replicas.getOrDefault(shard, List.of());
    }

    /// Requests the route from each node in turn, starting at a random one, until one succeeds. `whenDone` runs
    /// even if all fail.
    void refresh(Runnable whenDone) {
        var members = caller.cluster().members();
        askFrom(caller.chance().nextInt(members.size()), members.size(), whenDone);
    }

    private void askFrom(int number, int left, Runnable whenDone) {
        if (left == 0) {
            whenDone.run();
            return;
        }
        var members = caller.cluster().members();
        var fields = Fields.of("topic", topic, "acceptStandardJsonOnly", "true");
        var request = new SimulatedClient.RequestSpec(
                RequestCode.GET_ROUTEINFO_BY_TOPIC, fields, Response.NO_BODY, TIMEOUT_NANOS);
        caller.request(members.get(number % members.size()), request, reply -> {
            if (reply instanceof SimulatedClient.Reply.Answered(var frame) && frame.code() == ResponseCode.SUCCESS) {
                learn(frame.body());
                whenDone.run();
            } else {
                askFrom(number + 1, left - 1, whenDone);
            }
        });
    }

    private void learn(MemorySegment body) {
        var route = TopicRoute.fromJson(Json.read(body));
        leaders.clear();
        replicas.clear();
        for (var broker : route.brokers()) {
            List<SimulatedMember> all = new ArrayList<>();
            broker.addresses().forEach((id, address) -> {
                var member = caller.cluster().at(address);
                member.ifPresent(all::add);
                if (id == 0) member.ifPresent(known -> leaders.put(broker.brokerName(), known));
            });
            replicas.put(broker.brokerName(), List.copyOf(all));
        }
    }
}
