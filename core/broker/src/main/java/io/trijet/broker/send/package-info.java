// SPDX-License-Identifier: Apache-2.0
/// Sends: a request is validated, appended as one record, and acknowledged when the record is committed.
///
/// Start with `SendHandler`. `SendRules` decides what is accepted and what is dead-lettered, `MessageDrafts` builds
/// what is stored, and `RejectedSends` counts rejections. Nothing here depends on pulls or pops.
@NullMarked
package io.trijet.broker.send;

import org.jspecify.annotations.NullMarked;
