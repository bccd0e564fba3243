// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.setting;

/// What a cluster must have before a setting may be used: a feature level, and possibly the mode `raft`.
///
/// A broker reports the `name` of each requirement that it does not meet (`CatalogLimits`), so a released name never
/// changes. `subject` is a plural that begins the rejection, as in "topics with priorities".
public record Requirement(String name, String subject, int level, boolean needsRaft) {
    static Requirement level(int level, String name, String subject) {
        return new Requirement(name, subject, level, false);
    }

    public boolean isMet(int clusterLevel, boolean isRaft) {
        return clusterLevel >= level && (isRaft || !needsRaft);
    }
}
