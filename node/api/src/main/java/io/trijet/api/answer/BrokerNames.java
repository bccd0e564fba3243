// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// The broker names of the cluster: the response of `GET /v1/broker-names`.
public record BrokerNames(List<BrokerName> brokerNames) {
    public BrokerNames {
        brokerNames = List.copyOf(brokerNames);
    }

    /// A shard's name and state. An established shard is `open`, or `closed` if it rejects producers. A new shard
    /// is first `coming` (waiting for all nodes and a leader), and then `readable` (advertised only to consumers).
    /// `missingOn` lists the nodes that do not have the shard.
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
