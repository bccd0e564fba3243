// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

/// Counts the kept files that are open.
public final class OpenKeptFiles {
    private OpenKeptFiles() {}

    public static long count(KeptMessages kept) {
        return kept.cache().openCount();
    }
}
