// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.util.function.ToLongFunction;

/// Deletes expired kept files in one step, whatever the consume queues know.
public final class ExpiredKeptFiles {
    private ExpiredKeptFiles() {}

    public static void delete(KeptMessages kept, ToLongFunction<String> topicStarts) {
        kept.deleteUnserved(kept.files().from(0, kept.files().size()), topicStarts);
    }
}
