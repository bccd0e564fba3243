// SPDX-License-Identifier: Apache-2.0
/// Shared parts of the lab's HTTP endpoints. Start with `LabServer` and its `LabRoutes`. `LabAccess` authorizes
/// callers,
/// `Parameters` parses requests, `Reply` and `LineStream` write responses, and `LabProblem` is an error with a remedy.
/// Imports no other package of the lab.
@NullMarked
package io.trijet.lab.http;

import org.jspecify.annotations.NullMarked;
