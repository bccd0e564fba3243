// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// A request that the HTTP API submits as a value. Its record declares how it is encoded for another member, and how
/// its response is decoded.
public non-sealed interface OperatorRequest<T> extends OperatorCall<T>, Request.Encodable {
    /// Returns the encoded form of this request, which the reader of its `Command` decodes.
    WireForm<T> wire();

    @Override
    default Request.Encodable content() {
        return this;
    }

    @Override
    default CallOutcome<T> outcome(Result result) {
        return wire().decode(result);
    }
}
