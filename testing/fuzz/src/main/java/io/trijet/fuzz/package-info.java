// SPDX-License-Identifier: Apache-2.0
/// Coverage-guided fuzzing of everything that decodes external input. Start with `Target` (the list of targets)
/// and `Attack` (the check of one input); `Main` and `FuzzCampaign` do longer runs.
/// Each target is in the package of its decoder, because most decoders are not visible elsewhere.
@NullMarked
package io.trijet.fuzz;

import org.jspecify.annotations.NullMarked;
