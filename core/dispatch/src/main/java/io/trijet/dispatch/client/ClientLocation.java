// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.client;

import io.trijet.environment.Connection;
import io.trijet.environment.NodeId;

/// One registration of a client, and where in the cluster it is connected.
public sealed interface ClientLocation {
    Client client();

    record Local(Client client, Connection connection) implements ClientLocation {}

    record Remote(Client client, NodeId node) implements ClientLocation {}
}
