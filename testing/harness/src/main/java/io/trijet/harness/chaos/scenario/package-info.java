// SPDX-License-Identifier: Apache-2.0
/// The steps of a run. Start with `Scenario`, a short list of `Step`s. `Catalogue` has those with names,
/// and what is left out and why; `RandomScenario` draws one from a seed. Nothing is carried out here.
@NullMarked
package io.trijet.harness.chaos.scenario;

import org.jspecify.annotations.NullMarked;
