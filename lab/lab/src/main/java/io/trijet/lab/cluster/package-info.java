// SPDX-License-Identifier: Apache-2.0
/// The learner's cluster. Start with `Supervisor` (the node processes and their states) and `Challenge` (the steps of
/// level 14 as plain method calls) with its `Answers`. `NodeRestarter` restarts crashed nodes, `NodeDisks` modifies
/// their data directories, `ClusterGrowth` adds nodes, and `ClusterObserver` queries their status. Independent of the
/// endpoints.
@NullMarked
package io.trijet.lab.cluster;

import org.jspecify.annotations.NullMarked;
