// SPDX-License-Identifier: Apache-2.0
/// The end of a command: `ExitCode` for the shell, `Failure` for people. Imports no other package.
@NullMarked
package io.trijet.tools.exit;

import org.jspecify.annotations.NullMarked;
