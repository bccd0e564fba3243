// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit;

import java.util.Collection;
import java.util.List;

/// The broker names to which an edit of a topic or consumer group applies.
public sealed interface BrokerSelection {
    BrokerSelection PRESENT = new Present();
    BrokerSelection ALL = new All();

    /// The shards that have the resource, or all if none has it.
    record Present() implements BrokerSelection {
        @Override
        public List<String> resolve(Collection<String> present, List<String> all) {
            return present.isEmpty() ? all : List.copyOf(present);
        }
    }

    record All() implements BrokerSelection {
        @Override
        public List<String> resolve(Collection<String> present, List<String> all) {
            return all;
        }
    }

    record Named(List<String> names) implements BrokerSelection {
        public Named {
            names = names.stream().distinct().toList();
        }

        @Override
        public List<String> resolve(Collection<String> present, List<String> all) {
            return names;
        }
    }

    static BrokerSelection of(String broker) {
        return new Named(List.of(broker));
    }

    /// Returns the names of the selected shards. `present` lists the shards that have the topic or group, and `all`
    /// lists every shard of the cluster.
    List<String> resolve(Collection<String> present, List<String> all);
}
