// SPDX-License-Identifier: Apache-2.0
/// Cluster-wide changes: topics, consumer groups, users, settings, membership and upgrades. The first shard's leader
/// decides them and stores them in its log. The name server (`route`, `foreign`) runs on every node.
///
/// The controller elects no leaders; each shard does that in `replication`. `broker.node.ControllerAssembly` assembles
/// these packages.
@NullMarked
package io.trijet.controller;

import org.jspecify.annotations.NullMarked;
