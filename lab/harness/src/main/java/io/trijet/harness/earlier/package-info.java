// SPDX-License-Identifier: Apache-2.0
/// Compares an earlier commit of this project with the current build, on the same machine. Start with
/// `EarlierBuildOption`.
@NullMarked
package io.trijet.harness.earlier;

import org.jspecify.annotations.NullMarked;
