// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.util.Optional;

/// The key-value namespaces in which nodes keep their own state. Clients may read them but not change them. Pure.
///
/// This is checked where a client's request enters the cluster, and not at the leader: nodes of all versions write
/// there with the same requests, which they forward.
final class ReservedKeyValues {
    private static final String PREFIX = "trijet.";

    private ReservedKeyValues() {}

    /// Returns an error if the request changes a reserved namespace; otherwise empty.
    static Optional<Response> rejection(Request request) {
        if (request instanceof CatalogRequest.PutKeyValue put) return rejection(put.namespace());
        if (request instanceof CatalogRequest.DeleteKeyValue delete) return rejection(delete.namespace());
        return Optional.empty();
    }

    private static Optional<Response> rejection(String namespace) {
        if (!namespace.startsWith(PREFIX)) return Optional.empty();
        return Optional.of(Response.reject(
                ResponseCode.NO_PERMISSION,
                "namespaces that begin with '" + PREFIX + "' are reserved for the nodes; choose another name"));
    }
}
