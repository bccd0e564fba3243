// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// The broker names of the cluster: the response of `GET /v1/broker-names`.
public record BrokerNames(List<BrokerName> brokerNames) {
    public BrokerNames {
        brokerNames = List.copyOf(brokerNames);
    }

    /// A shard's name and `state`, which is normally `open`, or `closed` to producers. A new shard is `coming`
    /// until all nodes have opened it and it has a leader, and then `readable` while it is visible only to
    /// consumers. `missingOn` lists the nodes that lack the shard.
    public record BrokerName(String name, String state, List<String> missingOn) {
        public static final String OPEN = "open";
        public static final String CLOSED = "closed";
        private static final String COMING = "coming";

        public BrokerName {
            missingOn = List.copyOf(missingOn);
        }

        public boolean takesMessages() {
            return state.equals(OPEN);
        }

        public boolean awaitsNodes() {
            return state.equals(COMING);
        }

        public boolean rejectsProducers() {
            return state.equals(CLOSED);
        }
    }
}
