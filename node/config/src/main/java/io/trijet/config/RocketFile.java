// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.config.ConfigText;
import io.trijet.protocol.config.WrittenValue;
import io.trijet.protocol.text.BooleanWords;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What the settings of a RocketMQ file mean together. As in RocketMQ, a key has the value of its last line. Immutable.
final class RocketFile {
    private final Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    RocketFile(ConfigText text) {
        text.settings().forEach(setting -> values.put(setting.name(), WrittenValue.plain(setting.value())));
    }

    /// Returns a key's value, or an empty string if it is not set.
    String value(String name) {
        return values.getOrDefault(name, "");
    }

    boolean has(String name) {
        return !value(name).isEmpty();
    }

    boolean isOn(String name) {
        return BooleanWords.read(value(name)).orElse(false);
    }

    /// Returns the key that enables automatic failover, if there is one. `brokerRole` then has no effect.
    Optional<String> failoverKey() {
        if (isOn("enableDLegerCommitLog")) return Optional.of("enableDLegerCommitLog");
        return isOn("enableControllerMode") ? Optional.of("enableControllerMode") : Optional.empty();
    }

    boolean hasRole(String role) {
        return failoverKey().isEmpty() && value("brokerRole").equalsIgnoreCase(role);
    }

    boolean checksUsers() {
        return isOn("authenticationEnabled") || isOn("authorizationEnabled");
    }

    /// Returns whether a node's own keys already determine the listen address.
    boolean hasNodeAddress() {
        return has(Keys.MEMBERS.name()) || has(Keys.BROKER_LISTEN.name());
    }

    boolean isOfBroker() {
        return failoverKey().isPresent()
                || values.keySet().stream()
                        .anyMatch(name -> name.matches("(?i)(broker|storePath|namesrvAddr|flushDisk).*"));
    }
}
