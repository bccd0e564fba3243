// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

/// Thrown if a directory cannot hold this backup, or a backup does not match the node that it is restored to. Retrying
/// does not help; the message says what to do.
public final class BackupRejectedException extends Exception {
    private static final long serialVersionUID = 1;

    BackupRejectedException(String problem) {
        super(problem);
    }

    BackupRejectedException(String problem, Throwable cause) {
        super(problem, cause);
    }
}
