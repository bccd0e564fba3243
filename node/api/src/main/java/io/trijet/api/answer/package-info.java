// SPDX-License-Identifier: Apache-2.0
/// The responses of the HTTP API as records. Nodes and the lab write them, programs read them, and their components are
/// the fields that `docs/http-api.md` describes. A released field keeps its name and type.
///
/// Unknown values are empty here and `null` in the JSON. Start with `AnswerJson`, which writes and reads the records.
@NullMarked
package io.trijet.api.answer;

import org.jspecify.annotations.NullMarked;
