// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.archive;

import java.util.Locale;
import java.util.random.RandomGenerator;

/// Names of a shard's objects in the archive: `cluster id/broker name/from-to-random`. Pure.
///
/// A name is never used for two files, nor reused after its deletion was requested: the delete request may arrive late,
/// and must never hit an object that is needed.
record ObjectNames(String prefix) {
    static ObjectNames of(String clusterId, String shard) {
        return new ObjectNames(clusterId + "/" + shard + "/");
    }

    String next(long from, long to, RandomGenerator randomness) {
        return prefix + String.format(Locale.ROOT, "%020d-%020d-%016x", from, to, randomness.nextLong());
    }

    /// Returns whether an object name found in the shard's log belongs to this cluster, rather than to a cluster
    /// whose backup was restored here.
    ///
    /// Valid only for names from the log: the name's prefix alone does not prove ownership, because clusters with
    /// equal configurations have equal ids.
    boolean isOwn(String loggedName) {
        return loggedName.startsWith(prefix);
    }
}
