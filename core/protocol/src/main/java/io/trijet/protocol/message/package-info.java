// SPDX-License-Identifier: Apache-2.0
/// Messages as they are stored and delivered. Start with `MessageDraft` (what a producer sent), `MessageCodec` (the
/// layout), `StoredMessage` (the decoded form) and `MessageProperties`, then `BatchBody` and the ids. Independent of
/// the requests that carry messages.
@NullMarked
package io.trijet.protocol.message;

import org.jspecify.annotations.NullMarked;
