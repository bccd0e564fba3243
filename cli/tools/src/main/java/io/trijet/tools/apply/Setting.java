// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.edit.ConfigPatch;
import java.util.function.BiFunction;
import java.util.function.Function;

/// One setting of a topic or a consumer group: its key in a file, and how its value is read and patched.
record Setting<C extends NamedConfig<C>>(
        String key, Values values, Function<C, String> value, BiFunction<ConfigPatch, String, ConfigPatch> patch) {}
