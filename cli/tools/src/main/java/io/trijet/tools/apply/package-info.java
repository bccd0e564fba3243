// SPDX-License-Identifier: Apache-2.0
/// Topics, consumer groups, users, roles, quotas and settings as files describe them. `ClusterFiles` reads the
/// files, `Settings` has the keys, `Plan` compares them with `PresentState` and makes the changes, and `PlanCheck`
/// finds before that what the cluster would reject.
@NullMarked
package io.trijet.tools.apply;

import org.jspecify.annotations.NullMarked;
