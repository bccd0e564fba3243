// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.tools.cli.ClusterStatus.Group;
import io.trijet.tools.cli.ClusterStatus.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FailureToleranceTest {
    /// A letter for each node: `+` votes and is in sync, `-` votes and is not, `.` has a copy only, `?` is a
    /// voter with a new disk.
    private static Group group(String name, String nodes) {
        var replicas = new ArrayList<Replica>();
        for (int number = 0; number < nodes.length(); number++) {
            char how = nodes.charAt(number);
            var role = how == '.' || how == '?' ? "learner" : "follower";
            replicas.add(new Replica("n" + number, true, role, how != '.', 1, 0, 0, 0, how != '-', "ALIVE", ""));
        }
        return new Group(name, "raft", 1, "n0", "WHEN_SAFE", 0, 0, replicas);
    }

    @ParameterizedTest
    @CsvSource({
        "+++, +++, any one node may fail now",
        "+++++, +++++, any 2 nodes may fail now",
        "+++++, +++-+, any one node may fail now",
        "+++.., +++.., any one node may fail now",
        "+++++, +++??, 'n0, n1, n2 must not fail now: b would stop'",
        "+++, ++-, 'n0, n1 must not fail now: b would stop'",
        "+-+, ++-, 'n0, n1, n2 must not fail now: a, b would stop'",
        "+, +, 'n0 must not fail now: a, b would stop'",
    })
    void a_sentence_says_which_nodes_may_fail(String a, String b, String sentence) {
        assertThat(FailureTolerance.of(List.of(group("a", a), group("b", b))).toText())
                .isEqualTo(sentence);
    }

    @ParameterizedTest
    @CsvSource({"sync, n0", "raft, ''"})
    void nothing_is_said_without_a_leader_or_elections(String mode, String leader) {
        var one = group("a", "+++");
        var other = new Group("a", mode, 1, leader, "", 0, 0, one.replicas());
        assertThat(Stream.of(other)
                        .map(group -> FailureTolerance.of(List.of(group)).toText()))
                .containsExactly("");
    }
}
