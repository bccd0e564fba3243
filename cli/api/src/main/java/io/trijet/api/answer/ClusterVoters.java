// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// The voters: the response of `GET /v1/voters`. `wanted` are the target voters, `members` all nodes of the cluster,
/// and `copies` the replication factor of each shard except the first, or 0 if all nodes hold a replica. `racks` has
/// the nodes whose rack is known. `warnings` say why a change in progress may not complete.
public record ClusterVoters(
        List<String> wanted,
        List<String> members,
        int copies,
        List<Place> racks,
        List<Group> groups,
        List<String> warnings) {
    public ClusterVoters {
        wanted = List.copyOf(wanted);
        members = List.copyOf(members);
        racks = List.copyOf(racks);
        groups = List.copyOf(groups);
        warnings = List.copyOf(warnings);
    }

    /// Machines of one rack fail together.
    public record Place(String node, String rack) {}

    /// Who is to vote for one broker name, and who does. While that changes, `next` has the new ones, and a
    /// majority of both is needed.
    public record Group(String group, List<String> wanted, List<String> voters, List<String> next) {
        public Group {
            wanted = List.copyOf(wanted);
            voters = List.copyOf(voters);
            next = List.copyOf(next);
        }

        public boolean hasWantedVoters() {
            return next.isEmpty() && voters.equals(wanted);
        }
    }

    /// True once the wanted nodes vote in every group, and nobody else.
    public boolean areAllSettled() {
        return groups.stream().allMatch(Group::hasWantedVoters);
    }
}
