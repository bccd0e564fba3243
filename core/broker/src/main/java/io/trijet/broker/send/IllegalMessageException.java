// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.send;

import io.trijet.broker.send.SendRules.Decision;

/// Thrown if a message is found to be invalid only after its batch is unpacked, or after the broker's own properties
/// are added.
final class IllegalMessageException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Decision.Reject rejection;

    IllegalMessageException(Decision.Reject rejection) {
        super(rejection.why());
        this.rejection = rejection;
    }

    Decision.Reject rejection() {
        return rejection;
    }
}
