// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.backup;

/// A directory cannot take this backup, or a backup does not fit the node that it is restored to. Trying again does not
/// help; the message says what does.
public final class BackupRejectedException extends Exception {
    private static final long serialVersionUID = 1;

    BackupRejectedException(String problem) {
        super(problem);
    }

    BackupRejectedException(String problem, Throwable cause) {
        super(problem, cause);
    }
}
