// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.access;

import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;

/// Why a node cannot authenticate anybody yet.
public enum MissingUsers {
    NOT_LOADED("the node has not loaded the cluster's users yet: wait"),
    /// A new cluster creates its first user about a second after its first election.
    NOT_CREATED(
            "the cluster has no user yet: the leader of the first broker name creates one from its first-user-file");

    private final String message;

    MissingUsers(String message) {
        this.message = message;
    }

    public String message() {
        return message;
    }

    /// Returns the response for a client that can try again.
    Response response() {
        return Response.reject(ResponseCode.SERVICE_NOT_AVAILABLE, message);
    }

    /// Returns the denial for a caller that does not wait.
    Denial denial() {
        return new Denial(message);
    }
}
