// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.ResourcePattern;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.name.SettingScope;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A change of one topic, consumer group, user, ACL or scope of settings (Kafka: `AlterConfigOp`).
///
/// An edit names only what it changes, and repeating it has no further effect. The controller merges it into the
/// current state, so the sender's outdated view of other settings is never written back.
public sealed interface Edit {
    /// Returns the key of the edited resource in a `Preview` and an `ExpectedState`, such as `topic:orders`.
    String resource();

    /// Whether an edit may create its topic or group, alter it, or both. Applies to each selected shard.
    enum Mode {
        CREATE_OR_ALTER,
        /// Leaves existing configs unchanged.
        CREATE_IF_MISSING,
        /// Creates nothing, and is rejected if no shard has the resource.
        ALTER
    }

    /// An edit of a topic or consumer group, which has one config on each shard.
    sealed interface OfConfig<C extends NamedConfig<C>> extends Edit {
        String name();

        BrokerSelection brokers();

        /// Returns the configs by broker name after this edit, without validating them. Pure.
        SortedMap<String, C> applyTo(SortedMap<String, C> before, List<String> allBrokers);
    }

    /// Creates or alters a topic or group config. On a shard that lacks the config, the changes are applied to a
    /// copy from the first shard that has it, or to `initial` if no shard does.
    sealed interface Put<C extends NamedConfig<C>> extends OfConfig<C> {
        C initial();

        ConfigPatch patch();

        Mode mode();

        @Override
        default String name() {
            return initial().name();
        }

        @Override
        default SortedMap<String, C> applyTo(SortedMap<String, C> before, List<String> allBrokers) {
            var template = before.isEmpty() ? initial() : before.firstEntry().getValue();
            var after = new TreeMap<>(before);
            for (var broker : brokers().resolve(before.keySet(), allBrokers)) {
                boolean isSkipped = mode() == (before.containsKey(broker) ? Mode.CREATE_IF_MISSING : Mode.ALTER);
                if (!isSkipped) after.put(broker, patch().applyTo(before.getOrDefault(broker, template)));
            }
            return after;
        }
    }

    /// Deletes a config, and the state that the selected shards hold for it. Succeeds if it does not exist.
    sealed interface Delete<C extends NamedConfig<C>> extends OfConfig<C> {
        @Override
        default SortedMap<String, C> applyTo(SortedMap<String, C> before, List<String> allBrokers) {
            var after = new TreeMap<>(before);
            brokers().resolve(before.keySet(), allBrokers).forEach(after::remove);
            return after;
        }
    }

    record PutTopic(TopicConfig initial, ConfigPatch patch, Mode mode, BrokerSelection brokers)
            implements Put<TopicConfig> {
        @Override
        public String resource() {
            return "topic:" + name();
        }
    }

    record DeleteTopic(String name, BrokerSelection brokers) implements Delete<TopicConfig> {
        @Override
        public String resource() {
            return "topic:" + name;
        }
    }

    record PutGroup(GroupConfig initial, ConfigPatch patch, Mode mode, BrokerSelection brokers)
            implements Put<GroupConfig> {
        @Override
        public String resource() {
            return "group:" + name();
        }
    }

    record DeleteGroup(String name, boolean cleanOffsets, BrokerSelection brokers) implements Delete<GroupConfig> {
        @Override
        public String resource() {
            return "group:" + name;
        }
    }

    /// An edit of a user or role, or of its policies.
    sealed interface OfAccess extends Edit {
        /// Returns the user's name or, for a role, its name in the form of `RoleName.asUser`.
        String name();

        @Override
        default String resource() {
            return "access:" + name();
        }
    }

    /// Creates a user. Rejected if the user already exists with different values.
    record CreateUser(UserInfo user) implements OfAccess {
        @Override
        public String name() {
            return user.name();
        }
    }

    /// Changes the fields that are present in `user`, and keeps the others.
    record AlterUser(UserInfo user) implements OfAccess {
        @Override
        public String name() {
            return user.name();
        }
    }

    record DeleteUser(String name) implements OfAccess {}

    /// Replaces all roles of the user.
    record SetRoles(String name, List<String> roles) implements OfAccess {
        public SetRoles {
            roles = roles.stream().distinct().toList();
        }
    }

    /// Adds policy entries. Each replaces the entry for the same resource pattern.
    record PutAcl(Acl entries) implements OfAccess {
        @Override
        public String name() {
            return entries.user();
        }
    }

    /// Deletes the entry for a pattern, or all policies if `pattern` is empty.
    record DeleteAcl(String name, Optional<ResourcePattern> pattern, boolean ofDefaults) implements OfAccess {}

    /// Sets and removes dynamic settings or quotas.
    record AlterSettings(SettingScope scope, SettingsChange change) implements Edit {
        @Override
        public String resource() {
            return "settings:" + scope;
        }
    }
}
