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
    /// Among the notes; no topic has such a name.
    private static final String SWITCHED_ON = SWITCH + "=true";
    /// The note of a topic whose configuration was in use before, and stays, or was not.
    private static final String USED = "used";

    private static final String UNUSED = "unused";

    /// From their next look at the routes on, producers use so many queues of these broker names. They number them
    /// as without it, which is by name.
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

    /// Producers go on with these queues, which they use now, whatever brokers register. A configuration that is in use
    /// does that already.
    void hold(String topic, SortedMap<String, Integer> queues) throws Failure {
        if (!isOn() || !values(Names.ORDERED_TOPICS_NAMESPACE).containsKey(topic)) put(topic, queues);
    }

    private static String text(SortedMap<String, Integer> queues) {
        return queues.entrySet().stream()
                .map(broker -> broker.getKey() + ":" + broker.getValue())
                .collect(Collectors.joining(";"));
    }

    /// Whether what `put` said still holds.
    boolean isSet(String topic, SortedMap<String, Integer> queues) throws Failure {
        return isOn()
                && text(queues).equals(values(Names.ORDERED_TOPICS_NAMESPACE).get(topic));
    }

    /// Whether `put` changed this topic, and `release` did not yet undo it.
    boolean isChanged(String topic) throws Failure {
        return values(NOTES).containsKey(topic);
    }

    /// Producers go by what brokers offer again, unless the topic had a configuration before. Does nothing for a
    /// topic that `put` did not change.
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

    /// Without any, the name server does not know the namespace.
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
