// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// A request that a node submits for an operator, with the type `T` of its result. Most are an `OperatorRequest`; the
/// others wrap a client's request.
public interface OperatorCall<T> {
    Request.Encodable content();

    /// Returns additional header fields for the request's handler, such as the target broker name.
    default Fields header() {
        return Fields.NONE;
    }

    /// Decodes the result. Has no side effects, but may be slow for a large result.
    CallOutcome<T> outcome(Result result);
}
