// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.catalog;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.replication.Leadership;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.ConfigTable;
import io.trijet.shard.state.PerBroker;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/// Creates the first shard's log records that delete topics or subscription groups, in the whole cluster or on one
/// shard.
///
/// Owned by the first shard's lane. A deletion record removes its own shard's state (offsets, locks, messages) and the
/// cluster-wide config. If other shards keep the topic, deleting the first shard's part takes three records: the config
/// with a mark, so that the deletion record preserves it for the other shards; the deletion record; and the config
/// without the mark. Nodes that do not understand the mark delete the config at the second record and restore it at the
/// third. A leader that finds a mark writes the third record, because its predecessor failed in between.
public final class CatalogDeletions implements Feature {
    private final StateMachine machine;
    private final Supplier<List<String>> names;

    public CatalogDeletions(StateMachine machine, Supplier<List<String>> names) {
        this.machine = machine;
        this.names = names;
    }

    @Override
    public void leadership(Leadership leadership) {
        if (!(leadership instanceof Leadership.Leading)) return;
        for (var change : unfinished(machine.state().catalog(), names.get()))
            machine.propose(change, AppendListener.NOBODY);
    }

    /// Returns the records that complete deletions which a previous leader left unfinished.
    static List<StateChange> unfinished(Catalog catalog, List<String> brokers) {
        var changes = new ArrayList<StateChange>();
        var topics = unmarked(catalog.topicTable(), brokers);
        if (!topics.isEmpty()) changes.add(new StateChange.TopicsPut(topics));
        var groups = unmarked(catalog.groupTable(), brokers);
        if (!groups.isEmpty()) changes.add(new StateChange.GroupsPut(groups));
        return changes;
    }

    private static <C extends NamedConfig<C>> List<C> unmarked(ConfigTable<C> table, List<String> brokers) {
        return table.leaving().stream()
                .map(name -> PerBroker.join(brokers, table.onEach(brokers, name)))
                .flatMap(Optional::stream)
                .toList();
    }

    /// Returns the records that delete the topic on the shards in `scope`.
    public static List<StateChange> ofTopic(Catalog catalog, List<String> brokers, String name, BrokerScope scope) {
        return changes(
                brokers,
                catalog.topicOnEach(brokers, name),
                scope,
                new StateChange.TopicsDeleted(List.of(name)),
                topic -> new StateChange.TopicsPut(List.of(topic)));
    }

    /// Returns the records that delete the consumer group on the shards in `scope`. Only a deletion record can
    /// remove the last config, and it must spare the first shard's offsets unless that shard is in scope.
    public static List<StateChange> ofGroup(
            Catalog catalog, List<String> brokers, StateChange.GroupDeleted deletion, BrokerScope scope) {
        return changes(
                brokers,
                catalog.groupOnEach(brokers, deletion.group()),
                scope,
                scope.contains(brokers.getFirst()) ? deletion : new StateChange.GroupDeleted(deletion.group(), false),
                group -> new StateChange.GroupsPut(List.of(group)));
    }

    private static <C extends NamedConfig<C>> List<StateChange> changes(
            List<String> brokers,
            SortedMap<String, C> each,
            BrokerScope scope,
            StateChange deletion,
            Function<C, StateChange> put) {
        var first = brokers.getFirst();
        if (each.isEmpty() && !scope.contains(first)) return List.of();
        var others = new TreeMap<>(each);
        others.keySet().removeAll(scope.names());
        var left = PerBroker.join(brokers, others);
        if (scope.isAll() || left.isEmpty()) return List.of(deletion);
        if (!scope.contains(first)) return List.of(put.apply(left.get()));
        var marked = new PerBroker<>(each.firstEntry().getValue(), each, Optional.of(first));
        return List.of(put.apply(marked.stored()), deletion, put.apply(left.get()));
    }
}
