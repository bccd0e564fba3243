// SPDX-License-Identifier: Apache-2.0
package io.trijet.world;

/// Thrown by a disk call during which the process died, so that no code after that call runs. It is an `Error`, so that
/// the process's ordinary handlers do not catch it.
public final class NodeDied extends Error {
    private static final long serialVersionUID = 1;

    NodeDied(String where) {
        super("the process died in " + where, null, false, false);
    }
}
