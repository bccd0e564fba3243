// SPDX-License-Identifier: Apache-2.0
/// The outcome of a command: `ExitCode` for the shell, `Failure` for the user. Imports no other package.
@NullMarked
package io.trijet.tools.exit;

import org.jspecify.annotations.NullMarked;
