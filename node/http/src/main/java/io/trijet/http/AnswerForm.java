// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

/// The form of the response that a caller gets.
enum AnswerForm {
    WHOLE,
    /// For HEAD: the headers.
    WITHOUT_BODY,
    /// For HTTP/1.0, which has no chunks: the connection's end is the body's.
    WITHOUT_CHUNKS
}
