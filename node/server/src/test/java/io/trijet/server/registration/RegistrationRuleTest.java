// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.registration;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.protocol.body.BrokerAddresses;
import io.trijet.protocol.body.ClusterInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class RegistrationRuleTest {
    private static final Set<String> OWN = Set.of("10.0.0.1:10911", "10.0.0.2:10911");
    private static final BrokerRegistration LEADER =
            new BrokerRegistration("trijet", "a", new Address("10.0.0.1", 10911), 0, 7, List.of());

    private static ClusterInfo seen(String broker, Map<Long, String> addresses) {
        return new ClusterInfo(List.of(new BrokerAddresses("any", broker, new TreeMap<>(addresses))));
    }

    @Test
    void a_broker_is_foreign_only_if_it_has_our_broker_name_and_an_address_that_is_not_ours() {
        var members = Map.of(0L, "10.0.0.2:10911", 1L, "10.0.0.1:10911");
        assertThat(RegistrationRule.foreignBroker(seen("a", members), "a", OWN)).isEmpty();
        assertThat(RegistrationRule.foreignBroker(seen("b", Map.of(0L, "10.0.0.9:10911")), "a", OWN))
                .isEmpty();
        var mixed = Map.of(0L, "10.0.0.1:10911", 1L, "10.0.0.9:10911");
        assertThat(RegistrationRule.foreignBroker(seen("a", mixed), "a", OWN)).contains("10.0.0.9:10911");
    }

    @Test
    void a_leader_counts_as_registered_only_under_broker_id_0() {
        assertThat(RegistrationRule.isKnown(seen("a", Map.of(0L, "10.0.0.1:10911")), LEADER))
                .isTrue();
        assertThat(RegistrationRule.isKnown(seen("a", Map.of(1L, "10.0.0.1:10911")), LEADER))
                .isFalse();
        assertThat(RegistrationRule.isKnown(seen("a", Map.of(0L, "10.0.0.2:10911")), LEADER))
                .isFalse();
    }
}
