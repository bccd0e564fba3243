// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import io.trijet.protocol.body.GroupRetryPolicy;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.text.Units;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A consumer group's retry delays: `1s,10s,5m`, or `default` for those of the cluster.
record DelaysType() implements SettingType<Optional<GroupRetryPolicy>> {
    @Override
    public Input input() {
        return new Input.Texts("TIME", List.of("1s,10s,5m", DEFAULT));
    }

    @Override
    public String expected() {
        return "durations, such as 1s,10s,5m, or default";
    }

    @Override
    public Optional<GroupRetryPolicy> parse(String text) {
        if (text.strip().equalsIgnoreCase(DEFAULT)) return Optional.empty();
        try {
            return Optional.of(new GroupRetryPolicy.Customized(
                    Stream.of(text.split(",", -1)).map(Units.MILLIS::parse).toList()));
        } catch (MalformedJsonException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    @Override
    public String format(Optional<GroupRetryPolicy> value) {
        return value.map(policy ->
                        policy.delaysMillis().stream().map(Units.MILLIS::format).collect(Collectors.joining(",")))
                .orElse(DEFAULT);
    }
}
