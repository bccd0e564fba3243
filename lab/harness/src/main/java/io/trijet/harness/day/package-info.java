// SPDX-License-Identifier: Apache-2.0
/// `trijet chaos --day`: an ordinary company's day, compressed into minutes. Applications with default clients run
/// behind HAProxy, while faults, deployments and operators' actions happen one at a time.
///
/// Start with `DayEvent` (what can happen), `DayRun` (one day, from start to verdict) and `DayWorkload` (the
/// applications). `promise` judges the day.
@NullMarked
package io.trijet.harness.day;

import org.jspecify.annotations.NullMarked;
