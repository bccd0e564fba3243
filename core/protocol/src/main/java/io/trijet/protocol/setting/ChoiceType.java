// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// One of several words, which operators may write in any letter case. `unset` is a further word that stands for no
/// choice; files and attributes may have it, but it is not offered.
record ChoiceType(List<String> offered, Optional<String> unset) implements AttributeType<String> {
    private List<String> words() {
        return Stream.concat(offered.stream(), unset.stream()).toList();
    }

    @Override
    public Input input() {
        return new Input.OneOf(offered);
    }

    @Override
    public String expected() {
        var words = words();
        return String.join(", ", words.subList(0, words.size() - 1)) + " or " + words.getLast();
    }

    @Override
    public String parse(String text) {
        return words().stream()
                .filter(text::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("expected " + expected()));
    }

    @Override
    public String format(String value) {
        return value;
    }

    /// Keeps an unknown word, because RocketMQ may know it.
    @Override
    public String decode(String stored, String fallback) {
        return stored;
    }

    @Override
    public boolean accepts(String stored) {
        return words().contains(stored);
    }
}
