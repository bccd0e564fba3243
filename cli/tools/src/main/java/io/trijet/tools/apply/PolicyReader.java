// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.access.PolicyEntry;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.tools.apply.YamlValue.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reads the policies that a file has for a user or role.
record PolicyReader(FileErrors faults) {
    static final String POLICIES = "policies";
    static final String DEFAULT_POLICIES = "default-policies";
    static final String ALLOW = "allow";
    static final String DENY = "deny";
    static final String FROM = "from";

    static final List<String> KEYS_OF_ROLE = List.of(POLICIES, DEFAULT_POLICIES);
    private static final List<String> KEYS = List.of(ALLOW, DENY, FROM);

    WantedRole role(Member role) {
        Optional<List<PolicyEntry>> policies = Optional.empty();
        Optional<List<PolicyEntry>> defaults = Optional.empty();
        for (var member : role.value().members("settings of role " + role.key(), faults)) {
            switch (member.key()) {
                case POLICIES -> policies = Optional.of(read(member.value()));
                case DEFAULT_POLICIES -> defaults = Optional.of(read(member.value()));
                default -> faults.addUnknown(member, "a role", KEYS_OF_ROLE);
            }
        }
        return new WantedRole(role.place(), new WantedPolicies(policies, defaults));
    }

    List<PolicyEntry> read(YamlValue value) {
        var entries = new ArrayList<PolicyEntry>();
        for (var member : value.members("resources, such as 'Topic:orders-*: { allow: [Pub, Sub] }'", faults)) {
            var actions = new ArrayList<String>();
            var sources = new ArrayList<String>();
            var decisions = new ArrayList<String>();
            for (var part : member.value().members("allow or deny, and from", faults)) {
                if (!KEYS.contains(part.key())) {
                    faults.addUnknown(part, "a policy", KEYS);
                    continue;
                }
                var texts = part.value().texts();
                if (texts.isEmpty()) faults.add(part.value().place(), part.key() + " must be a list of words");
                if (part.key().equals(FROM)) sources.addAll(texts.orElse(List.of()));
                else {
                    decisions.add(part.key());
                    actions.addAll(texts.orElse(List.of()));
                }
            }
            if (decisions.size() == 1)
                policy(member, actions, sources, decisions.getFirst()).ifPresent(entries::add);
            else
                faults.add(
                        member.place(), "a policy must either allow or deny: '" + member.key() + ": { allow: [Pub] }'");
        }
        return entries;
    }

    private Optional<PolicyEntry> policy(Member member, List<String> actions, List<String> sources, String decision) {
        try {
            return Optional.of(AclInfo.entry(member.key(), actions, sources, decision));
        } catch (MalformedJsonException e) {
            faults.add(member.place(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }
}
