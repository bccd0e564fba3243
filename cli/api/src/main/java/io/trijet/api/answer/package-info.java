// SPDX-License-Identifier: Apache-2.0
/// The answers of the HTTP API as records: nodes and the lab write them, programs read them, and their components
/// are the fields that `docs/http-api.md` describes. A released field keeps its name and type.
///
/// What is not known is empty here and `null` in the JSON. Start with `AnswerJson`, which writes and reads them.
@NullMarked
package io.trijet.api.answer;

import org.jspecify.annotations.NullMarked;
