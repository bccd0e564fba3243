// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.tools.exit.Failure;

/// A broker or name server has answered a request, but not with success.
public final class Refusal extends Failure {
    private static final long serialVersionUID = 1;

    private final int responseCode;

    Refusal(int exitCode, int responseCode, String message, String hint) {
        super(exitCode, message, hint);
        this.responseCode = responseCode;
    }

    public int responseCode() {
        return responseCode;
    }
}
