// SPDX-License-Identifier: Apache-2.0
/// The runner shared by all fault-injecting commands: it starts a cluster, applies load, injects faults and verifies
/// the result.
///
/// Start with `Trial`, which runs `Step`s on a temporary cluster and keeps an `InjectedFault` for each fault that it
/// injects.
/// Scenarios are text: `kill leader, hold 8, heal, settle`.
@NullMarked
package io.trijet.harness.trial;

import org.jspecify.annotations.NullMarked;
