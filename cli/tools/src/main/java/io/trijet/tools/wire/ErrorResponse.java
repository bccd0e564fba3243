// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.protocol.Response;
import io.trijet.tools.exit.Failure;

/// An error response from a broker or name server.
public final class ErrorResponse extends Failure {
    private static final long serialVersionUID = 1;

    private final int responseCode;
    private final String remark;

    ErrorResponse(int exitCode, int request, Response answer, String hint) {
        super(exitCode, "request " + request + " failed with code " + answer.code() + ": " + answer.remark(), hint);
        responseCode = answer.code();
        remark = String.valueOf(answer.remark());
    }

    public int responseCode() {
        return responseCode;
    }

    /// Returns the error message from the response.
    public String remark() {
        return remark;
    }
}
