// SPDX-License-Identifier: Apache-2.0
/// Decides what the cluster may delete, given that each node has its own configuration file and disk.
///
/// Start with `ClusterRetention`, which collects the reports of all nodes. `RetentionAgreement` derives one policy
/// from their settings, and `DiskPressureRule` decides when a full disk justifies deleting early.
@NullMarked
package io.trijet.cluster.retention;

import org.jspecify.annotations.NullMarked;
