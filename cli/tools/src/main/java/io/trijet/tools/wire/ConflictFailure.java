// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;

/// The failure of a change whose resources were changed by someone else after the command had read them.
public final class ConflictFailure extends Failure {
    private static final long serialVersionUID = 1;

    public ConflictFailure(String reason) {
        super(ExitCode.REJECTED, "conflict: " + reason, "nothing was changed; run the command again");
    }
}
