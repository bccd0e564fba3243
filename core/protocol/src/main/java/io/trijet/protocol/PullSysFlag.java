// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// Bits of a pull request's sysFlag (RocketMQ: `PullSysFlag`).
public final class PullSysFlag {
    /// The request also commits an offset.
    public static final int COMMIT_OFFSET = 1;
    /// Wait if there are no messages.
    public static final int SUSPEND = 1 << 1;
    /// The request contains the subscription.
    public static final int SUBSCRIPTION = 1 << 2;
    public static final int LITE_PULL = 1 << 4;

    /// The name of a Trijet-specific header field of pulls and offset commits (not a flag bit). After a restore or
    /// other data loss, an old offset may refer to a different message. A client sets this field to `true` to
    /// declare that its offset is known to be valid.
    public static final String OFFSET_VERIFIED = "offsetVerified";

    private PullSysFlag() {}

    public static boolean has(int sysFlag, int bit) {
        return (sysFlag & bit) != 0;
    }
}
