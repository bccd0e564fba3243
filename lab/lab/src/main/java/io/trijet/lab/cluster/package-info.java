// SPDX-License-Identifier: Apache-2.0
/// The learner's cluster. Start with `Supervisor` (its node processes: which runs, and why not) and `Challenge`
/// (the steps of level 14, in plain calls) with its `Answers`. `NodeRestarter` starts nodes again that died,
/// `NodeDisks` changes what lies on their disks, `ClusterGrowth` adds more of them, `ClusterObserver` asks them how
/// they stand. Knows no endpoint.
@NullMarked
package io.trijet.lab.cluster;

import org.jspecify.annotations.NullMarked;
