// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;

/// A failure to set up or run a cluster on this machine. The message says what is wrong, `hint` what to do.
public final class ClusterException extends Failure {
    private static final long serialVersionUID = 1;

    public ClusterException(String message, String hint) {
        super(ExitCode.CONFIGURATION, message, hint);
    }

    public ClusterException(String message, String hint, Throwable cause) {
        super(ExitCode.CONFIGURATION, message, hint, cause);
    }
}
