// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

/// Form in which a caller gets an answer.
enum AnswerForm {
    WHOLE,
    /// For HEAD: the headers.
    WITHOUT_BODY,
    /// For HTTP/1.0, which has no chunks: the connection's end is the body's.
    WITHOUT_CHUNKS
}
