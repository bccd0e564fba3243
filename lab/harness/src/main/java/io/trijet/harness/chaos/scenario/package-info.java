// SPDX-License-Identifier: Apache-2.0
/// The steps of a run. Start with `Scenario`, a short list of `Step`s. `Catalogue` has the named scenarios, and what is
/// not covered and why; `RandomScenario` generates one from a seed. Nothing is executed here.
@NullMarked
package io.trijet.harness.chaos.scenario;

import org.jspecify.annotations.NullMarked;
