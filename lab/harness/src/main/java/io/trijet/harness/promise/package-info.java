// SPDX-License-Identifier: Apache-2.0
/// The judge of the promise that no single event holds up a message. It reads only what applications recorded, and what
/// the run did to the cluster. Pure.
///
/// Start with `DelayJudge` (how long each message waited, and whether it may), `ClientWait` (the only excuses),
/// `ArrivalJudge` (loss, order, and messages that must not arrive), `AccountJudge` (`group describe`) and
/// `PromiseVerdict` (all findings of a run).
@NullMarked
package io.trijet.harness.promise;

import org.jspecify.annotations.NullMarked;
