// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.access;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import java.util.Optional;

/// Why a client or an operator is not authenticated, or lacks a permission.
public record Denial(String message) {
    /// The Trijet-specific response field that marks a denial.
    private static final String FIELD = "trijetDenied";

    static Optional<Denial> because(String message) {
        return Optional.of(new Denial(message));
    }

    /// Returns whether the result is a denial. Other `NO_PERMISSION` responses, which apply to every user, are not.
    static boolean isIn(Result result) {
        return result instanceof Response answer
                && answer.code() == ResponseCode.NO_PERMISSION
                && answer.fields().get(FIELD) != null;
    }

    Response response() {
        return new Response(ResponseCode.NO_PERMISSION, message, Fields.of(FIELD, "true"), Response.NO_BODY);
    }
}
