// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

/// A fault that interrupted a change of replicated state. Code that confines exceptions to one request does not catch
/// it, so it terminates the lane and the node, which restarts through recovery.
public final class UntrustedStateError extends Error {
    private static final long serialVersionUID = 1;

    public UntrustedStateError(String during, Throwable cause) {
        super("replicated state may be inconsistent after a fault in " + during + ": " + cause, cause);
    }
}
