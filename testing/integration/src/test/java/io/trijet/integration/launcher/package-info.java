// SPDX-License-Identifier: Apache-2.0
/// The launcher at the root of the tree, as a person runs it. Start with `LauncherTest` and `Checkout`,
/// a small source tree whose build takes no time. No node is started.
@NullMarked
package io.trijet.integration.launcher;

import org.jspecify.annotations.NullMarked;
