// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

/// The times at which a user whose secret is being rotated last signed with the new secret and with the previous one; 0
/// means not since the rotation began.
public record SecretUse(String user, long newMillis, long formerMillis) {
    /// Merges two reports, keeping the later time for each secret.
    public SecretUse and(SecretUse other) {
        return new SecretUse(user, Math.max(newMillis, other.newMillis), Math.max(formerMillis, other.formerMillis));
    }
}
