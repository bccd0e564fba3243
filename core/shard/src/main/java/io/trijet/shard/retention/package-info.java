// SPDX-License-Identifier: Apache-2.0
/// What the cluster may delete, although each node has a configuration file and a disk of its own.
///
/// Start with `ClusterRetention`, which collects the reports of all nodes. `RetentionAgreement` derives one policy
/// from their settings, and `DiskPressureRule` decides when a full disk justifies deleting early.
@NullMarked
package io.trijet.shard.retention;

import org.jspecify.annotations.NullMarked;
