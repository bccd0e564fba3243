// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.NamedConfig;
import java.util.function.BiFunction;
import java.util.function.Function;

/// One setting of a topic or a consumer group: its key in a file, and where the cluster stores it.
record Setting<C extends NamedConfig<C>>(
        String key, Values values, Function<C, String> value, BiFunction<C, String, C> with) {}
