// SPDX-License-Identifier: Apache-2.0
/// The common parts of the lab's HTTP endpoints. Start with `LabServer` and its `Routes`.
/// `LabAccess` decides who may call, `Parameters` reads requests, `Reply` and `LineStream` write answers,
/// and `LabProblem` says what cannot be done, and what to do instead. Imports no other package of the lab.
@NullMarked
package io.trijet.lab.http;

import org.jspecify.annotations.NullMarked;
