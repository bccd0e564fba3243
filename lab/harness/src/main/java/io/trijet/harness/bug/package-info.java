// SPDX-License-Identifier: Apache-2.0
/// `trijet lab bug N`: five classic bugs of a broker that does not expect failures. Each is demonstrated on real
/// processes, in a configuration in which it occurs and in one in which it does not.
///
/// Start with `Bug` (the descriptions) and `BugShow`, which runs both variants, each as a `Trial`; `PowerCut` simulates
/// a power failure, which no trial step can. `BugResult` has the counts, measured the same way for both variants.
@NullMarked
package io.trijet.harness.bug;

import org.jspecify.annotations.NullMarked;
