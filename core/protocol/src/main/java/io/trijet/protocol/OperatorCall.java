// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// A request that a node submits for an operator, with the type `T` of its result. Most are an `OperatorRequest`; the
/// others wrap a client's request.
public interface OperatorCall<T> {
    Request.Encodable content();

    /// Returns the header fields that the handler reads besides the content, such as a broker name.
    default Fields header() {
        return Fields.NONE;
    }

    /// Decodes the result, which may take long for a large one. Pure.
    CallOutcome<T> outcome(Result result);
}
