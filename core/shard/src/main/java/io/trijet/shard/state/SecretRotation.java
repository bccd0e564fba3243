// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.access.SecretUse;

/// The secret that a user had before the last one: both are valid until the leader of the first shard ends that, at
/// `untilMillis` or when an operator says so.
///
/// `newUsedMillis` and `formerUsedMillis` are about a minute exact; 0: not used since the rotation.
public record SecretRotation(String formerSealed, long untilMillis, long newUsedMillis, long formerUsedMillis) {
    SecretRotation after(SecretUse use) {
        return new SecretRotation(
                formerSealed,
                untilMillis,
                Math.max(newUsedMillis, use.newMillis()),
                Math.max(formerUsedMillis, use.formerMillis()));
    }
}
