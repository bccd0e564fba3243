// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

/// Outcome of one attempt to send, as the client knows it.
public enum SendOutcome {
    /// `SEND_OK`: the message must survive.
    OK,
    /// Stored, but not committed yet: the message may or may not survive.
    STORED,
    /// Not stored, and never will be.
    FAIL,
    /// No response, or a broken connection: the message may or may not exist.
    UNKNOWN
}
