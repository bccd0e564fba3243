// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

/// A failed login, with the reason.
public final class LoginException extends Exception {
    private static final long serialVersionUID = 1;

    LoginException(String message) {
        super(message);
    }

    LoginException(String message, Throwable cause) {
        super(message, cause);
    }
}
