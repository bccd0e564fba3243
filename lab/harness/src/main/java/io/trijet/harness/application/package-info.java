// SPDX-License-Identifier: Apache-2.0
/// Applications as separate processes, which can be deployed and killed. They use the official clients with default
/// settings, and write what they do to ledger files.
///
/// Start with `ApplicationFleet` (the processes of a run, and their ledger) and `ApplicationProgram` (the program of
/// one process). The program also runs with the 4.9 client, so `RemotingProducers` and `RemotingConsumers` may link
/// only to what both versions have, except in the kinds of client that 4.9 lacks.
@NullMarked
package io.trijet.harness.application;

import org.jspecify.annotations.NullMarked;
