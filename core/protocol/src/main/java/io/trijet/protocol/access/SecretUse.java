// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

/// When a user whose secret is rotated last signed with the new secret and with the former one; 0: not since then.
public record SecretUse(String user, long newMillis, long formerMillis) {
    /// The later time of both for each secret.
    public SecretUse and(SecretUse other) {
        return new SecretUse(user, Math.max(newMillis, other.newMillis), Math.max(formerMillis, other.formerMillis));
    }
}
