// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.CachedReads;
import java.io.IOException;

/// The owner of an index, which can feed it the log again.
public interface Reindexer {
    /// Stops serving, runs `drop`, which moves the position of an index back, and indexes the log again from there.
    void reindex(CachedReads.Step<IOException> drop);
}
