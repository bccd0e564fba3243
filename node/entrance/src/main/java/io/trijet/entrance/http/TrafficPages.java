// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ConsolePages.TrafficList;
import io.trijet.api.answer.ConsolePages.TrafficRow;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.body.DayTraffic;
import io.trijet.protocol.body.DayTraffic.Row;
import io.trijet.shard.view.NodeView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Traffic of the last day by topic, sender or consumer group, summed over all members so that leader changes do not
/// affect it.
final class TrafficPages {
    private static final Map<String, Function<DayTraffic, List<Row>>> KINDS = new TreeMap<>(
            Map.of("topic", DayTraffic::topics, "sender", DayTraffic::senders, "consumer", DayTraffic::consumers));

    private record Query(String member, ClusterQueries.Pending<DayTraffic> answer) {}

    private TrafficPages() {}

    /// Returns one page of traffic totals, by default in descending order of bytes.
    static TrafficList list(ClusterQueries cluster, NodeView view, String by, ListPart part) {
        var kind = KINDS.get(by);
        if (kind == null)
            throw Problem.wrongParameter(
                    "traffic cannot be grouped by '" + by + "'", "by is " + String.join(", ", KINDS.keySet()));
        var missing = new TreeSet<String>();
        var sums = new HashMap<String, Row>();
        for (var query : ask(cluster, view)) {
            var reported = query.answer.await();
            if (reported.isEmpty()) missing.add(query.member);
            else for (var row : kind.apply(reported.get())) sums.merge(row.name(), row, Row::plus);
        }
        var found = sums.values().stream()
                .filter(row -> row.name().contains(part.search()))
                .sorted(Comparator.comparingLong(Row::bytes).reversed().thenComparing(Row::name))
                .toList();
        var orders = new TreeMap<String, Comparator<Row>>(Map.of(
                "name", Comparator.comparing(Row::name),
                "messages", Comparator.comparingLong(Row::messages),
                "bytes", Comparator.comparingLong(Row::bytes)));
        return new TrafficList(
                found.size(),
                part.page(part.sorted(found, orders)).stream()
                        .map(row -> new TrafficRow(row.name(), row.messages(), row.bytes()))
                        .toList(),
                List.copyOf(missing));
    }

    /// Queries all replicas for their traffic in parallel.
    private static List<Query> ask(ClusterQueries cluster, NodeView view) {
        var queries = new ArrayList<Query>();
        for (var shard : view.shards())
            for (var member : shard.replication().replicas())
                if (!member.role().equals("none"))
                    queries.add(new Query(
                            member.node().name(),
                            cluster.queryMember(member.node(), shard.name(), new AdminRequest.DescribeDayTraffic())));
        return queries;
    }
}
