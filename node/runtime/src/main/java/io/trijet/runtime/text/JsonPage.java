// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.text;

import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// A JSON object, or a row of a `Table`: its fields are printed in the order in which they were added.
public final class JsonPage extends LinkedHashMap<String, Object> {
    private static final long serialVersionUID = 1;

    public static JsonPage of(String name, @Nullable Object value) {
        return new JsonPage().with(name, value);
    }

    /// Adds a field, and returns this page.
    public JsonPage with(String name, @Nullable Object value) {
        put(name, value);
        return this;
    }
}
