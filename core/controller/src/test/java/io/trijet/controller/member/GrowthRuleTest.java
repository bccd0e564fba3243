// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GrowthRuleTest {
    private static NodeList list(int voters, int replicationFactor) {
        var nodes = IntStream.range(0, voters).mapToObj(node -> " voter,h:1,n" + node);
        return NodeList.parse(1 + nodes.collect(Collectors.joining())).withReplicationFactor(replicationFactor, 1);
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 3, 0", "3, 0, 3, 0", "3, 0, 4, 3", "1, 0, 5, 3", "3, 5, 7, 5", "5, 0, 7, 0", "5, 3, 7, 3"})
    void only_a_cluster_that_grows_beyond_three_nodes_gets_replication_factor_three(
            int before, int replicationFactor, int after, int then) {
        assertThat(GrowthRule.replicationFactor(list(before, replicationFactor), after))
                .isEqualTo(then);
    }

    @ParameterizedTest
    @CsvSource({
        "5, 3, broker-a broker-b broker-c, broker-d broker-e broker-f",
        "4, 3, eu_a eu_c other,            eu_b eu_d",
        "4, 3, orders x y z,               orders-b",
        "4, 3, a b c d e,                  ''",
        "3, 3, broker-a,                   ''",
        "5, 5, broker-a,                   ''",
        "5, 0, broker-a,                   ''",
    })
    void growth_adds_one_broker_name_for_each_node_besides_the_first_shard(
            int voters, int replicationFactor, String present, String added) {
        var names = GrowthRule.shards(list(voters, replicationFactor), List.of(present.split(" ", -1)), Set.of());
        assertThat(String.join(" ", names)).isEqualTo(added);
    }

    @Test
    void names_of_foreign_brokers_are_skipped() {
        var taken = IntStream.range('b', 'z')
                .mapToObj(letter -> "broker-" + (char) letter)
                .collect(Collectors.toSet());
        assertThat(GrowthRule.shards(list(4, 3), List.of("broker-a"), taken))
                .containsExactly("broker-z", "broker-27", "broker-28", "broker-29");
    }

    @Test
    void generated_broker_names_stay_within_the_count_and_length_limits() {
        assertThat(GrowthRule.shards(list(40, 3), List.of("n".repeat(NodeConfig.MAX_SHARD_CHARS)), Set.of()))
                .hasSize(NodeConfig.MAX_SHARDS - 1)
                .doesNotHaveDuplicates()
                .allSatisfy(name -> assertThat(NodeConfig.shardNameError(name)).isEmpty());
    }
}
