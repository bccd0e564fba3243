// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.exit;

/// Exit codes of commands, for the shell.
public final class ExitCode {
    public static final int DONE = 0;
    /// A negative result, such as an unhealthy cluster, lost messages or a failed send.
    public static final int NO = 1;
    public static final int USAGE = 2;
    public static final int UNREACHABLE = 69;
    public static final int INTERNAL = 70;
    /// A temporary failure: no leader, too few replicas, or a timeout.
    public static final int TRY_AGAIN = 75;
    public static final int REJECTED = 77;
    public static final int CONFIGURATION = 78;

    private ExitCode() {}
}
