// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.name.Names;
import io.trijet.protocol.text.InvalidValue;
import java.util.Optional;

/// Rules for the names of topics, groups and clients (RocketMQ: `TopicValidator`).
public final class NameRules {
    /// The maximum length of a client id, which clients build from their address, process id and instance name.
    public static final int MAX_CLIENT_ID_CHARS = 255;

    private NameRules() {}

    /// Validates a topic name. Retry and dead-letter topics may be longer.
    public static Optional<InvalidValue> validateTopic(String topic, Limits limits) {
        boolean derived = Names.isRetryTopic(topic) || Names.isDeadLetterTopic(topic);
        return validate("topic", topic, derived ? limits.derivedTopicChars() : limits.topicChars());
    }

    /// Validates a group name.
    public static Optional<InvalidValue> validateGroup(String group, Limits limits) {
        return validate("group", group, limits.groupChars());
    }

    /// Validates only that a group and a topic can have such long names.
    public static Optional<InvalidValue> validateLengths(String group, String topic, Limits limits) {
        int maxChars = Math.max(limits.groupChars(), limits.derivedTopicChars());
        if (group.length() > maxChars) return validateGroup(group, limits);
        return topic.length() > maxChars ? validateTopic(topic, limits) : Optional.empty();
    }

    /// Validates a client id. Any characters are allowed, but the length is limited, because ids are stored and
    /// displayed.
    public static Optional<InvalidValue> validateClientId(String clientId) {
        if (clientId.isEmpty()) return Optional.of(new InvalidValue("the client id is empty"));
        if (clientId.length() <= MAX_CLIENT_ID_CHARS) return Optional.empty();
        return Optional.of(new InvalidValue("the client id has " + clientId.length() + " characters; at most "
                + MAX_CLIENT_ID_CHARS + " are allowed: set a shorter instanceName"));
    }

    private static Optional<InvalidValue> validate(String what, String name, int maxChars) {
        if (name.isEmpty()) return Optional.of(new InvalidValue("the " + what + " name is empty"));
        if (name.length() > maxChars)
            return Optional.of(new InvalidValue("the " + what + " name has " + name.length() + " characters; at most "
                    + maxChars + " are allowed"));
        for (int i = 0; i < name.length(); i++) {
            if (!isAllowed(name.charAt(i)))
                return Optional.of(new InvalidValue(
                        "the " + what + " name '" + name + "' may contain only letters, digits and %|_-"));
        }
        return Optional.empty();
    }

    private static boolean isAllowed(char c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '%'
                || c == '|'
                || c == '_'
                || c == '-';
    }
}
