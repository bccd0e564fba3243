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

    /// The name of a Trijet-specific header field of pulls and offset commits (not a flag bit). It is `true` if the
    /// client has verified, by comparing messages, that its offset is valid in the queue's current history. A lossy
    /// recovery or a restore starts a new history.
    public static final String OFFSET_VERIFIED = "offsetVerified";

    private PullSysFlag() {}

    public static boolean has(int sysFlag, int bit) {
        return (sysFlag & bit) != 0;
    }
}
