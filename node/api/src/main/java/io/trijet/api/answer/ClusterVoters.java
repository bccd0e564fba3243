// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/// The voters: the response of `GET /v1/voters`. `wanted` are the target voters, `members` all nodes of the cluster,
/// and `copies` the replication factor of each shard except the first, or 0 if all nodes hold a replica. `racks` has
/// the nodes whose rack is known. `warnings` say why a change in progress may not complete.
public record ClusterVoters(
        List<String> wanted,
        List<String> members,
        int copies,
        List<Place> racks,
        @JsonProperty("groups") List<Shard> shards,
        List<String> warnings) {
    public ClusterVoters {
        wanted = List.copyOf(wanted);
        members = List.copyOf(members);
        racks = List.copyOf(racks);
        shards = List.copyOf(shards);
        warnings = List.copyOf(warnings);
    }

    /// A node and its rack, which is a set of machines that can fail together.
    public record Place(String node, String rack) {}

    /// The target (`wanted`) and current voters of one shard. During a change, `next` holds the new voters, and a
    /// majority of both `voters` and `next` is required.
    public record Shard(
            @JsonProperty("group") String brokerName, List<String> wanted, List<String> voters, List<String> next) {
        public Shard {
            wanted = List.copyOf(wanted);
            voters = List.copyOf(voters);
            next = List.copyOf(next);
        }

        public boolean hasWantedVoters() {
            return next.isEmpty() && voters.equals(wanted);
        }
    }

    /// Returns whether every shard has exactly its target voters.
    public boolean areAllSettled() {
        return shards.stream().allMatch(Shard::hasWantedVoters);
    }
}
