// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

import java.util.List;

/// The outcome of previewing or applying a list of edits.
public sealed interface EditResult permits Preview, EditResult.Applied, EditResult.Failed {
    /// The edits are committed, or had nothing to change. `differences` covers only topics and consumer groups,
    /// because the sender may not be allowed to read other resources.
    record Applied(List<String> brokerNames, List<Difference> differences) implements EditResult {}

    /// An error, with RocketMQ's response code and a message for the user.
    sealed interface Failed extends EditResult permits EditRejection, Unknown {
        int code();

        String remark();
    }

    /// All, some or none of the edits may take effect. The same request can be sent again.
    record Unknown(int code, String remark) implements Failed {}
}
