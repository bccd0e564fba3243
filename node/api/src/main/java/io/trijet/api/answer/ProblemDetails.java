// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonInclude;

/// An error response as in RFC 9457, with a hint on what to do. `tokenFile` is the file with the token that the caller
/// needs.
public record ProblemDetails(
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String type,
        String title,
        int status,
        String detail,
        String hint,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String tokenFile) {}
