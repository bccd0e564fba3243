// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

/// The rejection of a feature, `what`, that needs a higher feature level than the cluster's.
///
/// It has no response code, because requests and edits each have their own released one for it.
public record LevelTooLow(String what, int needed, int current) {
    public String message() {
        return what + " need feature level " + needed + ", but this cluster is at level " + current
                + ": run 'trijet upgrade --finish' once every node runs the new version";
    }
}
