// SPDX-License-Identifier: Apache-2.0
/// Declarative management of topics, consumer groups, users, roles, quotas and settings. `ClusterFiles` reads the
/// files, `Settings` defines the keys, `Plan` compares them with `PresentState` and makes the changes, and `PlanCheck`
/// finds beforehand what the cluster would reject.
@NullMarked
package io.trijet.tools.apply;

import org.jspecify.annotations.NullMarked;
