// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.protocol.body.AclInfo;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Order in which policies decide, as in RocketMQ's `AclAuthorizationHandler`.
final class AclTest {
    private static final String HERE = "10.1.2.3";

    private static PolicyEntry entry(String resource, String actions, String decision) {
        return AclInfo.entry(resource, List.of(actions.split(",", -1)), List.of(), decision);
    }

    private static Acl acl(PolicyEntry... entries) {
        return new Acl("team-a", List.of(entries), List.of());
    }

    private static boolean allows(Acl acl, String topic, Action action) {
        return acl.decisive(Resource.ofTopic(topic), EnumSet.of(action), HERE)
                .filter(PolicyEntry::isAllowed)
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "Topic:orders,   orders,    true",
        "Topic:orders,   orders2,   false",
        "Topic:orders*,  orders2,   true",
        "Topic:orders*,  order,     false",
        "Topic:*,        anything,  true",
        "*,              anything,  true",
        "Group:orders,   orders,    false",
        "topic:orders,   orders,    true",
        "Group:cg,       %RETRY%cg, true",
        "Topic:*,        %RETRY%cg, false"
    })
    void a_resource_pattern_is_a_literal_name_a_prefix_or_a_wildcard(String resource, String topic, boolean allowed) {
        assertThat(allows(acl(entry(resource, "Pub", "Allow")), topic, Action.PUB))
                .isEqualTo(allowed);
    }

    @Test
    void an_action_that_no_policy_matches_is_denied() {
        assertThat(allows(Acl.none("team-a"), "orders", Action.PUB)).isFalse();
        assertThat(allows(acl(entry("Topic:orders", "Sub", "Allow")), "orders", Action.PUB))
                .isFalse();
        assertThat(allows(acl(entry("Topic:orders", "All", "Allow")), "orders", Action.PUB))
                .isTrue();
    }

    @Test
    void the_narrowest_resource_decides() {
        var acl = acl(
                entry("*", "All", "Allow"),
                entry("Topic:*", "All", "Deny"),
                entry("Topic:or*", "All", "Allow"),
                entry("Topic:order*", "All", "Deny"),
                entry("Topic:orders", "Pub", "Allow"));
        assertThat(allows(acl, "orders", Action.PUB)).isTrue();
        assertThat(allows(acl, "orders", Action.SUB)).isFalse();
        assertThat(allows(acl, "order", Action.PUB)).isFalse();
        assertThat(allows(acl, "orange", Action.PUB)).isTrue();
        assertThat(allows(acl, "payments", Action.PUB)).isFalse();
        assertThat(acl.decisive(Resource.ofGroup("any"), EnumSet.of(Action.SUB), HERE)
                        .map(PolicyEntry::isAllowed))
                .contains(true);
    }

    @Test
    void default_policies_apply_only_if_no_custom_policy_matches() {
        var acl = new Acl(
                "team-a", List.of(entry("Topic:*", "Pub", "Deny")), List.of(entry("Topic:orders", "Pub,Sub", "Allow")));
        assertThat(allows(acl, "orders", Action.PUB)).isFalse();
        assertThat(allows(acl, "orders", Action.SUB)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "10.1.0.0/16,   10.1.2.3,     true",
        "10.2.0.0/16,   10.1.2.3,     false",
        "10.1.2.3,      10.1.2.3,     true",
        "10.1.2.3,      10.1.2.4,     false",
        "10.1.2.0/31,   10.1.2.1,     true",
        "10.1.2.0/31,   10.1.2.2,     false",
        "0.0.0.0/0,     192.168.0.1,  true",
        "0.0.0.0/0,     ::1,          false",
        "fd00::/8,      [fd12:0:0:0:0:0:0:1], true",
        "fd00::/8,      fe80::1,      false",
        "10.1.0.0/16,   client.host,  false"
    })
    void a_policy_may_hold_for_some_addresses_only(String source, String host, boolean holds) {
        var policy = AclInfo.entry("Topic:*", List.of("Pub"), List.of(source), "Allow");
        assertThat(acl(policy).decisive(Resource.ofTopic("orders"), EnumSet.of(Action.PUB), host))
                .matches(found -> found.isPresent() == holds);
    }

    @Test
    void an_entry_replaces_the_one_with_its_resource() {
        var before = acl(entry("Topic:orders", "Pub", "Allow"), entry("Topic:a*", "Pub", "Allow"));
        var after = before.with(acl(entry("Topic:orders", "Sub", "Allow")));
        assertThat(after.custom()).hasSize(2);
        assertThat(allows(after, "orders", Action.PUB)).isFalse();
        assertThat(allows(after, "orders", Action.SUB)).isTrue();
        var pattern = ResourcePattern.of("Topic:a*").orElseThrow();
        assertThat(allows(after.without(pattern, true), "apples", Action.PUB)).isTrue();
        assertThat(allows(after.without(pattern, false), "apples", Action.PUB)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10.1.0.0/33", "10.1.0.0/-1", "10.1.*.*"})
    void a_malformed_source_is_rejected(String source) {
        assertThatThrownBy(() -> AclInfo.entry("*", List.of("Pub"), List.of(source), "Allow"))
                .hasMessageContaining("a source must be an IP address");
    }
}
