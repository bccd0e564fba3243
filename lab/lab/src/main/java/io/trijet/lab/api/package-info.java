// SPDX-License-Identifier: Apache-2.0
/// The lab's endpoints, by path: the learner's session (`ChallengeEndpoints`), the read-only (`LiveApi`) and mutating
/// (`ControlEndpoints`) endpoints under `/v1`, topics and messages (`NodeConsole`), and the dashboard (`Page`).
///
/// Start with `Watch`, which polls the cluster twice a second and caches its state; `EventStream` sends that to
/// listeners. The rules that evaluate the cluster's state are in `watch`, not here.
@NullMarked
package io.trijet.lab.api;

import org.jspecify.annotations.NullMarked;
