// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A comma-separated list of topic or consumer group names, in which `*` matches any characters. Pure.
record NamePattern(Pattern pattern) {
    static NamePattern of(String text) {
        var names = Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .map(name ->
                        Arrays.stream(name.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining(".*")))
                .collect(Collectors.joining("|"));
        return new NamePattern(Pattern.compile(names));
    }

    boolean matches(String name) {
        return pattern.matcher(name).matches();
    }
}
