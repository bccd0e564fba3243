// SPDX-License-Identifier: Apache-2.0
/// The lab's endpoints, by path: the learner's session (`ChallengeEndpoints`),
/// what can be read under `/v1` (`LiveApi`) and what can be changed (`ControlEndpoints`),
/// topics and messages (`NodeConsole`), the dashboard (`Page`).
///
/// Start with `Watch`, which looks at the cluster twice a second and has the whole picture ready;
/// `EventStream` sends it to listeners. Nothing is decided here about the cluster's state: the rules are in `watch`.
@NullMarked
package io.trijet.lab.api;

import org.jspecify.annotations.NullMarked;
