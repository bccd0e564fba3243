// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.consensus.MemberSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlacementTest {
    private static final List<String> NOWHERE = Collections.nCopies(9, "");

    private static int kept(Placement placement, int node) {
        int count = 0;
        for (int shard = 1; shard < placement.byShard().size(); shard++) if (placement.hasReplica(shard, node)) count++;
        return count;
    }

    private static int moved(Placement before, Placement after) {
        int count = 0;
        for (int shard = 1; shard < after.byShard().size(); shard++)
            count += after.byShard().get(shard).size()
                    - after.byShard().get(shard).countIn(before.byShard().get(shard));
        return count;
    }

    @Test
    void placement_stays_complete_and_balanced_while_nodes_join_and_leave() {
        var random = new Random(1);
        for (int run = 0; run < 500; run++) {
            int shards = 1 + random.nextInt(9);
            int replicationFactor = 3 + 2 * random.nextInt(2);
            var placement = Placement.of(replicationFactor, shards);
            int nodes = 0b111;
            for (int step = 0; step < 10; step++) {
                placement = placement.fittedTo(MemberSet.ofBits(nodes), NOWHERE);
                assertThat(placement.fits(MemberSet.ofBits(nodes), shards)).isTrue();
                int min = Integer.MAX_VALUE;
                int max = 0;
                for (int node = 0; node < 9; node++) {
                    if ((nodes & 1 << node) == 0) {
                        assertThat(kept(placement, node)).isZero();
                        continue;
                    }
                    min = Math.min(min, kept(placement, node));
                    max = Math.max(max, kept(placement, node));
                }
                assertThat(max - min).isLessThan(2);
                assertThat(placement.fittedTo(MemberSet.ofBits(nodes), NOWHERE))
                        .as("nothing moves by itself")
                        .isEqualTo(placement);
                nodes ^= 1 << random.nextInt(9);
                if (nodes == 0) nodes = 1;
            }
        }
    }

    @Test
    void a_new_node_takes_its_share_and_no_other_replica_moves() {
        var three = Placement.of(3, 6).fittedTo(MemberSet.ofBits(0b111), NOWHERE);
        var four = three.fittedTo(MemberSet.ofBits(0b1111), NOWHERE);
        assertThat(kept(four, 3)).isEqualTo(3);
        assertThat(moved(three, four)).isEqualTo(3);
    }

    /// In how many racks the shard is.
    private static long racks(Placement placement, int shard, List<String> racks) {
        return IntStream.range(0, racks.size())
                .filter(node -> placement.hasReplica(shard, node))
                .mapToObj(racks::get)
                .distinct()
                .count();
    }

    @Test
    void replicas_are_spread_over_the_racks_and_refitting_moves_nothing() {
        var random = new Random(2);
        for (int run = 0; run < 300; run++) {
            var racks = new ArrayList<String>();
            for (int node = 0; node < 9; node++) racks.add("r" + random.nextInt(4));
            var placement = Placement.of(3, 6);
            for (int step = 0; step < 5; step++) {
                int nodes = 0b111 | random.nextInt(1 << 9);
                placement = placement.fittedTo(MemberSet.ofBits(nodes), racks);
                assertThat(placement.fits(MemberSet.ofBits(nodes), 6)).isTrue();
                assertThat(placement.fittedTo(MemberSet.ofBits(nodes), racks)).isEqualTo(placement);
                long present = IntStream.range(0, 9)
                        .filter(node -> (nodes & 1 << node) != 0)
                        .mapToObj(racks::get)
                        .distinct()
                        .count();
                for (int shard = 1; shard < 6; shard++)
                    assertThat(racks(placement, shard, racks)).isEqualTo(Math.min(3, present));
            }
        }
    }

    @Test
    void the_first_shard_has_a_replica_on_every_node() {
        var placement = Placement.of(3, 2).fittedTo(MemberSet.ofBits(0b11111), NOWHERE);
        for (int node = 0; node < 5; node++)
            assertThat(placement.hasReplica(0, node)).isTrue();
        assertThat(placement.byShard().get(1).size()).isEqualTo(3);
    }

    @Test
    void a_placement_survives_encoding() {
        var placement = Placement.of(3, 4).fittedTo(MemberSet.ofBits(0b11011), NOWHERE);
        assertThat(Placement.parse(placement.toString())).isEqualTo(placement);
        var high = Placement.of(3, 2).fittedTo(MemberSet.of(0, 64, 127), Collections.nCopies(128, ""));
        assertThat(Placement.parse(high.toString())).isEqualTo(high);
    }

    @Test
    void the_first_shard_has_up_to_nine_voters_and_five_once_the_cluster_has_had_ten_nodes() {
        var nine = Placement.of(3, 4).fittedTo(MemberSet.ofBits(0x1ff), racks(""));
        assertThat(voters(nine, 0x1ff)).isEqualTo(0x1ff);
        var ten = nine.fittedTo(MemberSet.ofBits(0x3ff), racks(""));
        assertThat(voters(ten, 0x3ff)).isEqualTo(0b11111);
        assertThat(voters(ten.fittedTo(MemberSet.ofBits(0x1ff), racks("")), 0x1ff))
                .as("no way back")
                .isEqualTo(0b11111);
        assertThat(voters(ten.fittedTo(MemberSet.ofBits(0x3fd), racks("")), 0x3fd))
                .as("another one for the one that left")
                .isEqualTo(0b111101);
        assertThat(ten.fittedTo(MemberSet.ofBits(0b11111), racks("")).byShard().getFirst())
                .isEqualTo(MemberSet.NONE);
        assertThat(Placement.EVERYWHERE.fits(MemberSet.ofBits(0x1ff), 4)).isTrue();
        assertThat(Placement.EVERYWHERE.fits(MemberSet.ofBits(0x3ff), 4)).isFalse();
    }

    @Test
    void the_voters_of_the_first_shard_are_in_different_racks() {
        var twelve = Placement.of(3, 4).fittedTo(MemberSet.ofBits(0xfff), racks("a", "a", "a", "a", "b", "c"));
        assertThat(votersByRack(twelve, 0xfff, racks("a", "a", "a", "a", "b", "c")))
                .containsExactlyInAnyOrder(1, 2, 2);
    }

    private static List<String> racks(String... names) {
        return IntStream.range(0, 31)
                .mapToObj(node -> names[node % names.length])
                .toList();
    }

    private static int voters(Placement placement, int nodes) {
        int voters = 0;
        for (int node = 0; node < 31; node++)
            if ((nodes & 1 << node) != 0 && placement.votes(0, node)) voters |= 1 << node;
        return voters;
    }

    /// How many voters of the first shard each rack has.
    private static Collection<Integer> votersByRack(Placement placement, int nodes, List<String> racks) {
        var counts = new TreeMap<String, Integer>();
        for (int node = 0; node < 31; node++)
            if ((voters(placement, nodes) & 1 << node) != 0) counts.merge(racks.get(node), 1, Integer::sum);
        return counts.values();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "copies=", "copies=3", "copies=:1", "copies=3:", "copies=3:x", "copies=-1:7", "copies=3:0,-7"
            })
    void a_malformed_placement_is_rejected(String text) {
        assertThatThrownBy(() -> Placement.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
