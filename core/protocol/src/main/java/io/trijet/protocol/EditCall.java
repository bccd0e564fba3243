// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.ExpectedState;
import java.util.List;

/// Applies one edit for an operator whom this node has authorized.
public record EditCall(Edit edit, ExpectedState expected) implements OperatorCall<CallOutcome.Applied> {
    @Override
    public Request.Encodable content() {
        return new EditRequest.ApplyEdits(List.of(edit), expected, true);
    }

    @Override
    public CallOutcome<CallOutcome.Applied> outcome(Result result) {
        return CallOutcome.ofChange(result);
    }
}
