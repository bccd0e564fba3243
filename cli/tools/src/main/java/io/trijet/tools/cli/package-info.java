// SPDX-License-Identifier: Apache-2.0
/// The commands, one class each. Start with `CommandLineProgram` and `Output`: results go to standard output, as a
/// table or as JSON, and progress goes to standard error. An error is a `Failure`, with an exit code, a message and a
/// hint.
@NullMarked
package io.trijet.tools.cli;

import org.jspecify.annotations.NullMarked;
