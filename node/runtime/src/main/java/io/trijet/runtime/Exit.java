// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

/// Exit codes of the process, for scripts and service managers.
public final class Exit {
    public static final int DONE = 0;
    public static final int NO = 1;
    public static final int INTERNAL = 70;
    public static final int REJECTED = 77;
    public static final int CONFIGURATION = 78;
    /// The node got SIGINT or SIGTERM and could not drain in time.
    public static final int INTERRUPTED = 130;
    public static final int TERMINATED = 143;

    private Exit() {}
}
