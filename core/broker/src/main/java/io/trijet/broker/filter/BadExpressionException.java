// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.filter;

/// Thrown for an invalid filter expression. `SqlFilter.parse` turns it into an answer.
final class BadExpressionException extends Exception {
    private static final long serialVersionUID = 1;

    /// `at` counts characters from 0.
    BadExpressionException(int at, String why) {
        super("the SQL filter is wrong at character " + (at + 1) + ": " + why, null, false, false);
    }
}
