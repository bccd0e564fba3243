// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.access.SecretUse;

/// A user's previous secret. Both secrets are valid until the first shard's leader ends the rotation, at `untilMillis`
/// or at an operator's request.
///
/// `newUsedMillis` and `formerUsedMillis` are accurate to about a minute; 0 means not used since the rotation.
public record SecretRotation(String formerSealed, long untilMillis, long newUsedMillis, long formerUsedMillis) {
    SecretRotation after(SecretUse use) {
        return new SecretRotation(
                formerSealed,
                untilMillis,
                Math.max(newUsedMillis, use.newMillis()),
                Math.max(formerUsedMillis, use.formerMillis()));
    }
}
