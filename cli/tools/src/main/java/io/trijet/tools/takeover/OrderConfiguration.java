// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.name.Names;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;

/// Directs producers to specific queues of a topic through the `orderTopicConf` of a name server. Producers that
/// receive it ignore the rest of the route.
///
/// RocketMQ's name servers return it only with `orderMessageEnable`, which is enabled for as long as it is needed;
/// Trijet's always do. What must be undone is also recorded there, so an interrupted command can be repeated, and
/// several topics can move at once.
record OrderConfiguration(RemoteCluster cluster, Address nameServer) {
    static final String SWITCH = "orderMessageEnable";

    private static final String NOTES = "TRIJET_TAKEOVER";
    /// The key in the `NOTES` namespace that records that this tool enabled `orderMessageEnable`. It cannot collide
    /// with a topic name.
    private static final String SWITCHED_ON = SWITCH + "=true";
    /// The marker for a topic that already used an `orderTopicConf` before its migration. That configuration must
    /// not be deleted when the migration ends.
    private static final String USED = "used";

    private static final String UNUSED = "unused";

    /// Directs producers to the given number of queues on each shard, from their next route refresh. The queues are
    /// sorted by broker name, as in a normal route.
    void put(String topic, SortedMap<String, Integer> queues) throws Failure {
        var notes = values(NOTES);
        if (!notes.containsKey(topic)) {
            boolean isUsed = isOn()
                    && !notes.containsKey(SWITCHED_ON)
                    && values(Names.ORDERED_TOPICS_NAMESPACE).containsKey(topic);
            put(NOTES, topic, isUsed ? USED : UNUSED);
        }
        put(Names.ORDERED_TOPICS_NAMESPACE, topic, text(queues));
        if (isOn()) return;
        put(NOTES, SWITCHED_ON, "true");
        turn(true);
    }

    /// Pins producers to their current queues, regardless of what brokers register. Does nothing if the topic
    /// already has an active order configuration.
    void hold(String topic, SortedMap<String, Integer> queues) throws Failure {
        if (!isOn() || !values(Names.ORDERED_TOPICS_NAMESPACE).containsKey(topic)) put(topic, queues);
    }

    private static String text(SortedMap<String, Integer> queues) {
        return queues.entrySet().stream()
                .map(broker -> broker.getKey() + ":" + broker.getValue())
                .collect(Collectors.joining(";"));
    }

    /// Returns whether the name server still directs the topic's producers to the given queues.
    boolean isSet(String topic, SortedMap<String, Integer> queues) throws Failure {
        return isOn()
                && text(queues).equals(values(Names.ORDERED_TOPICS_NAMESPACE).get(topic));
    }

    /// Returns whether a migration currently overrides the topic's `orderTopicConf` on this name server.
    boolean isChanged(String topic) throws Failure {
        return values(NOTES).containsKey(topic);
    }

    /// Returns the topics whose `orderTopicConf` a migration currently overrides on any responding name server.
    static Set<String> overriddenTopics(RemoteCluster cluster) throws Failure {
        var topics = new HashSet<String>();
        for (var nameServer : cluster.present().nameServers())
            topics.addAll(
                    new OrderConfiguration(cluster, nameServer).values(NOTES).keySet());
        topics.remove(SWITCHED_ON);
        return topics;
    }

    /// Deletes the temporary `orderTopicConf` that a migration set for the topic, so that producers follow the
    /// normal route again. A topic that already used an `orderTopicConf` before the migration keeps the new one.
    void release(String topic) throws Failure {
        var note = values(NOTES).get(topic);
        if (note != null) {
            if (note.equals(UNUSED)) delete(Names.ORDERED_TOPICS_NAMESPACE, topic);
            delete(NOTES, topic);
        }
        if (!values(NOTES).keySet().equals(Set.of(SWITCHED_ON))) return;
        turn(false);
        delete(NOTES, SWITCHED_ON);
    }

    private boolean isOn() throws Failure {
        var settings = cluster.settings(nameServer, RequestCode.GET_NAMESRV_CONFIG);
        return Boolean.parseBoolean(settings.getOrDefault(SWITCH, "true"));
    }

    private void turn(boolean on) throws Failure {
        var text = (SWITCH + "=" + on).getBytes(StandardCharsets.UTF_8);
        cluster.ask(nameServer, RequestCode.UPDATE_NAMESRV_CONFIG, Fields.NONE, MemorySegment.ofArray(text));
    }

    /// Returns the key-value pairs of a namespace. The name server reports a namespace without any as not found.
    private Map<String, String> values(String namespace) throws Failure {
        try {
            var answer =
                    cluster.ask(nameServer, RequestCode.GET_KVLIST_BY_NAMESPACE, Fields.of("namespace", namespace));
            return KvTable.fromJson(answer).table();
        } catch (Failure e) {
            if (e.code() != ExitCode.NO) throw e;
            return Map.of();
        }
    }

    private void put(String namespace, String key, String value) throws Failure {
        var fields = Fields.of("namespace", namespace, "key", key, "value", value);
        cluster.ask(nameServer, RequestCode.PUT_KV_CONFIG, fields);
    }

    private void delete(String namespace, String key) throws Failure {
        cluster.ask(nameServer, RequestCode.DELETE_KV_CONFIG, Fields.of("namespace", namespace, "key", key));
    }
}
