// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// Which nodes vote: the answer of `GET /v1/voters`. `wanted` are those that are to vote, `members` all that the
/// cluster has, and `copies` is how many keep each group but the first; 0 if all do. `racks` has the nodes whose
/// rack was told. `warnings` say why a change that is under way may not end.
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
