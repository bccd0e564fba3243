// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class MemberSetTest {
    @Test
    void a_member_set_behaves_like_a_sorted_set() {
        var chance = new Random(1);
        var model = new TreeSet<Integer>();
        var set = MemberSet.NONE;
        for (int i = 0; i < 2_000; i++) {
            int number = chance.nextInt(200);
            assertThat(set.contains(number)).isEqualTo(model.contains(number));
            var next = set.toggled(number);
            if (!model.remove(number)) model.add(number);
            assertThat(next.stream().boxed().toList()).containsExactlyElementsOf(model);
            assertThat(next.countIn(set)).isEqualTo(Math.min(set.size(), next.size()));
            assertThat(next.with(set)).isEqualTo(set.with(number));
            assertThat(MemberSet.ofBits(next.bits())).isEqualTo(next).hasSameHashCodeAs(next);
            set = next;
        }
    }

    @Test
    void members_with_the_highest_numbers_are_a_majority_like_any() {
        var voting = VotingConfiguration.of(MemberSet.of(1, 64, 127), 0);
        long[] positions = new long[VotingConfiguration.MAX_NUMBERS];
        positions[0] = positions[33] = positions[127] = 9;
        positions[64] = 7;
        assertThat(voting.reached(positions, MemberSet.first(128))).isEqualTo(7);
        assertThat(voting.isMajority(MemberSet.of(0, 32, 33, 63, 127))).isFalse();
        assertThat(voting.isMajority(MemberSet.of(64, 127))).isTrue();
        assertThatThrownBy(() -> VotingConfiguration.of(MemberSet.of(1, 128), 0))
                .hasMessageContaining("below 128");
    }
}
