// SPDX-License-Identifier: Apache-2.0
/// An earlier commit of this project beside the present one, on the same machine. Start with `EarlierBuildOption`.
@NullMarked
package io.trijet.harness.earlier;

import org.jspecify.annotations.NullMarked;
