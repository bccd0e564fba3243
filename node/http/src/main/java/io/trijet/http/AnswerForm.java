// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

/// The form of the response that a caller gets.
enum AnswerForm {
    WHOLE,
    /// Headers only, for a HEAD request.
    WITHOUT_BODY,
    /// No chunked encoding, for HTTP/1.0: the body ends when the connection closes.
    WITHOUT_CHUNKS
}
