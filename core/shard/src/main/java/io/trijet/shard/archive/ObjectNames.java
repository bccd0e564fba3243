// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.archive;

import java.util.Locale;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// Names of a shard's objects in the archive: `cluster id/broker name/from-to-random`. Pure.
///
/// A name is never used for two files, nor reused after its deletion was requested: the delete request may arrive late,
/// and must never hit an object that is needed.
record ObjectNames(String prefix) {
    private static final Pattern RANGE = Pattern.compile("/[0-9]{20}-00([0-9]{18})-[^/]+$");

    static ObjectNames of(String clusterId, String shard) {
        return new ObjectNames(clusterId + "/" + shard + "/");
    }

    String next(long from, long to, RandomGenerator randomness) {
        return prefix + String.format(Locale.ROOT, "%020d-%020d-%016x", from, to, randomness.nextLong());
    }

    /// Returns the end position of the only file that the object can hold, or empty if its name has another form.
    static OptionalLong endOf(String object) {
        var range = RANGE.matcher(object);
        return range.find() ? OptionalLong.of(Long.parseLong(range.group(1))) : OptionalLong.empty();
    }

    /// Returns whether this cluster created the object, as opposed to a cluster whose backup was restored here.
    ///
    /// The name must come from this shard's log. For any other name a matching prefix proves nothing, because
    /// identically configured clusters have the same cluster id.
    boolean isOwn(String loggedName) {
        return loggedName.startsWith(prefix);
    }
}
