// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;

/// Thrown if a run of an index is damaged. When it leaves the index, opening that again repairs or drops the run.
public final class DamagedRunException extends IOException {
    private static final long serialVersionUID = 1;

    private final transient RunFile run;
    private final boolean isRepairable;

    DamagedRunException(RunFile run, String message) {
        this(run, message, false);
    }

    DamagedRunException(RunFile run, String message, boolean isRepairable) {
        super(message);
        this.run = run;
        this.isRepairable = isRepairable;
    }

    /// Returns true if the damage is in consume queue entries, which `EntryRepair` can rewrite.
    boolean isRepairable() {
        return isRepairable;
    }

    RunFile run() {
        return run;
    }
}
