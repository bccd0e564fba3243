// SPDX-License-Identifier: Apache-2.0
/// Sends: a request is checked, appended as one record, and answered when the log is safe.
///
/// Start with `SendHandler`. `SendRules` decides, also what becomes a dead letter, `MessageDrafts` makes what is
/// stored, and `RefusedSends` counts what was refused. Nothing here knows a consumer's pull or pop.
@NullMarked
package io.trijet.broker.send;

import org.jspecify.annotations.NullMarked;
