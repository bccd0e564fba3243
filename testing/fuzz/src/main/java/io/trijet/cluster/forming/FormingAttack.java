// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.forming;

import io.trijet.cluster.config.NodeList;
import io.trijet.cluster.forming.FormingMessage.Kind;
import io.trijet.environment.NodeId;
import io.trijet.fuzz.input.CodecAttack;
import io.trijet.fuzz.input.FuzzTarget;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Fuzzes the messages that bootstrap a cluster, and the node list in them.
public final class FormingAttack {
    private static final String NODES = "7 voter/r1,10.0.0.1:10912,n0 left,10.0.0.2:10912,n1 voter,10.0.0.3:10912,n2"
            + " away,10.0.0.4:10912,n3 voter,mq5:10912,n4 broker=open,0:a1/2:b2/4:c3,broker-b copies=3:0,21";

    private FormingAttack() {}

    public static FuzzTarget create() {
        var members = new TreeMap<>(Map.of(new NodeId("n0"), "f635c3b0708609b0", new NodeId("n1"), ""));
        return new CodecAttack<>(
                FormingMessage::decode,
                FormingMessage::encode,
                List.of(
                        new FormingMessage(Kind.ASK, -1, 1, members, NodeList.AS_FORMED),
                        new FormingMessage(Kind.FORMED, 5, 3, members, NodeList.parse(NODES))));
    }
}
