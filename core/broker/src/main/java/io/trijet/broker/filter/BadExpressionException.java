// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.filter;

/// Thrown for an invalid filter expression. `SqlFilter.parse` converts it to a result.
final class BadExpressionException extends Exception {
    private static final long serialVersionUID = 1;

    /// Creates an exception for an error at the zero-based character index `at`.
    BadExpressionException(int at, String why) {
        super("invalid SQL filter at character " + (at + 1) + ": " + why, null, false, false);
    }
}
