// SPDX-License-Identifier: Apache-2.0
/// Turns JaCoCo's execution data into the reports of `./trijet test --coverage`. Start with `Main`.
@NullMarked
package io.trijet.coverage;

import org.jspecify.annotations.NullMarked;
