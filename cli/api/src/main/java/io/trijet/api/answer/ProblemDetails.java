// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonInclude;

/// A refusal as in RFC 9457, with a hint what to do. `tokenFile` has the token that the caller needs.
public record ProblemDetails(
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String type,
        String title,
        int status,
        String detail,
        String hint,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String tokenFile) {}
