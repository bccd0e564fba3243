// SPDX-License-Identifier: Apache-2.0
/// Sends: a request is validated, appended as one record, and acknowledged when the record is committed.
///
/// Start with `SendHandler`. `SendRules` decides what is accepted, `SendAdmission` whether there is room for it,
/// `MessageDrafts` builds what is stored, and `SendWriter` appends it. Retries, dead letters and redrives take their
/// own path, from `RetrySends`, and `LargeBatches` handles a large batch in steps.
///
/// Nothing here depends on pulls or pops.
@NullMarked
package io.trijet.broker.send;

import org.jspecify.annotations.NullMarked;
