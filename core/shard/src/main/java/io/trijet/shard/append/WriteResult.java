// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

import io.trijet.protocol.Response;

/// What the outcome of an append means for the request that waits for it; see `Write.resultOf`.
public sealed interface WriteResult {
    WriteResult SUCCEEDED = new Succeeded();

    /// The request may be confirmed.
    record Succeeded() implements WriteResult {}

    /// This node has stored the write, which may be committed later. The request gets `error`.
    record Uncommitted(Response error) implements WriteResult {}

    /// Leadership was lost, so that no response would be true. The connection is closed for the reason `why`.
    record Unknown(String why) implements WriteResult {}
}
