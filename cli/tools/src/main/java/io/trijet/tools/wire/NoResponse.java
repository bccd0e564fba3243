// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.List;

/// The failure of a request to which no server responded.
public final class NoResponse extends Failure {
    private static final long serialVersionUID = 1;

    private final boolean wasSent;

    NoResponse(List<String> errors, boolean wasSent) {
        super(
                ExitCode.UNREACHABLE,
                "no server is responding (" + String.join("; ", errors) + ")",
                "is the cluster up, and can this machine reach it?"
                        + " Specify it with --cluster, --namesrv or NAMESRV_ADDR");
        this.wasSent = wasSent;
    }

    /// Returns whether a server may have received the request, and so may have executed it.
    public boolean wasSent() {
        return wasSent;
    }
}
