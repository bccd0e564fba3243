// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.tools.exit.Failure;

/// Records which old brokers an operator has closed, in this cluster's key-value table. An old broker can reopen
/// itself, so `watch` cannot infer from its state whether it may close it.
public record ClosedMarks(RemoteCluster own) {
    private static final String NAMESPACE = "TRIJET_TAKEOVER_CLOSED";

    public void set(String broker, boolean isClosed) throws Failure {
        if (isClosed) ask(RequestCode.PUT_KV_CONFIG, broker);
        else ask(RequestCode.DELETE_KV_CONFIG, broker);
    }

    public boolean has(String broker) throws Failure {
        return InventoryReader.ifPresent(ResponseCode.QUERY_NOT_FOUND, () -> ask(RequestCode.GET_KV_CONFIG, broker))
                .isPresent();
    }

    private Frame ask(int code, String broker) throws Failure {
        return own.send(
                own.present().nameServers().getFirst(),
                code,
                Fields.of("namespace", NAMESPACE, "key", broker, "value", "closed"));
    }
}
