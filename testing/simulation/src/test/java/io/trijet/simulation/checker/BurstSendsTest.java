// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BurstSendsTest {
    @Test
    void a_missing_message_is_a_violation_only_if_it_was_acknowledged_and_retained() {
        var sends = new BurstSends();
        sends.add("deleted", SendOutcome.OK, "a", 99);
        sends.add("lost", SendOutcome.OK, "a", 100);
        sends.add("unknown", SendOutcome.UNKNOWN, "a", 100);
        sends.add("anywhere", SendOutcome.OK);
        var found = new ArrayList<String>();

        sends.check(new ReplicaContents("n0"), Map.of("a", 100L), Guarantee.ELECTED, found::add);

        assertThat(found).containsExactly("lost ended as OK and is stored 0 times");
    }
}
