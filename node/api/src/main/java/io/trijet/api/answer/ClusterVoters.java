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

    /// Machines of one rack fail together.
    public record Place(String node, String rack) {}

    /// Who is to vote for one broker name, and who does. While that changes, `next` has the new ones, and a
    /// majority of both is needed.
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

    /// True once the wanted nodes vote in every shard, and nobody else.
    public boolean areAllSettled() {
        return shards.stream().allMatch(Shard::hasWantedVoters);
    }
}
