// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.cluster.activity.NodeEvents;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// Records each change requested over HTTP, with its caller: as an event, and in the audit log if that is enabled.
record ChangeLog(NodeQueries node, HttpAccess access) {
    private static final Logger AUDIT = LoggerFactory.getLogger("audit");

    private record Change(NodeEvents.Kind kind, String text) {}

    /// What the request does, if it succeeds. The last description counts.
    static void describe(ServerRequest request, NodeEvents.Kind kind, String text) {
        request.context().register(new Change(kind, text));
    }

    /// By its route and body, unless it only asks what would happen.
    static void describe(ServerRequest request, JsonNode body) {
        var path = request.path().path();
        if (!path.endsWith("preview"))
            describe(request, NodeEvents.Kind.COMMAND, "POST " + path + (body.isEmpty() ? "" : " " + body));
    }

    /// Once the request was answered. A change whose outcome is not known may have been made.
    void answered(ServerRequest request, ServerResponse response) {
        int status = response.status().code();
        if (status / 100 != 2 && status != 504) return;
        request.context()
                .get(Change.class)
                .ifPresent(change ->
                        note(request, change.kind, change.text + (status == 504 ? " (outcome unknown)" : "")));
    }

    private void note(ServerRequest request, NodeEvents.Kind kind, String text) {
        var caller = access.callerOf(request);
        var host = request.remotePeer().host();
        node.served().ifPresent(broker -> {
            broker.parts().events().add(kind, text, caller + " at " + host);
            if (broker.config().settings().access().isAudited())
                AUDIT.info("user=\"{}\" did=\"{}\" remote={}", caller, text, host);
        });
    }
}
