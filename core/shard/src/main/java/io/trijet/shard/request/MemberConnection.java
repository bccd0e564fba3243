// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;

/// Stands for a client of another member, which forwarded one request of it.
public interface MemberConnection extends Connection {
    /// The request was not and will not be executed here.
    void giveBack();
}
