// SPDX-License-Identifier: Apache-2.0
/// Topics, consumer groups, users, roles, quotas and settings as files describe them. `ClusterFiles` reads the
/// files, `Settings` has the keys, `Planner` compares them with `PresentState`, and `PlanRunner` makes the changes.
@NullMarked
package io.trijet.tools.apply;

import org.jspecify.annotations.NullMarked;
