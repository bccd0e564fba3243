// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;

/// Thrown if a run of an index is damaged.
final class DamagedRunException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient RunFile run;

    DamagedRunException(RunFile run, String message) {
        super(message);
        this.run = run;
    }

    RunFile run() {
        return run;
    }
}
