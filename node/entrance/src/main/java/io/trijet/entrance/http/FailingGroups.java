// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ConsolePages.FailingGroup;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.body.GroupAttempts;
import io.trijet.replication.FeatureLevel;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/// Finds the consumer groups whose delivery attempts only fail. The replicas first name candidates, and then all
/// replicas report on every candidate, because a group may fail on one broker name and succeed on the others. Must not
/// run on a lane.
record FailingGroups(MemberSurvey survey) {
    /// Returns the failing consumer groups, in descending order of failures. The list is empty while the cluster's
    /// feature level is too low for this query.
    List<FailingGroup> find() {
        if (survey.view().featureLevel() < FeatureLevel.ACCOUNTS) return List.of();
        var candidates = ask(List.of()).stream().map(FailingGroup::consumer).toList();
        return candidates.isEmpty() ? List.of() : ask(candidates);
    }

    private List<FailingGroup> ask(List<String> groups) {
        var sums = new TreeMap<String, GroupAttempts.Counts>();
        for (var reply :
                survey.ofReplicas(new ConsoleRequest.DescribeAttempts(groups)).get())
            reply.answer()
                    .ifPresent(answer -> answer.byGroup()
                            .forEach((group, counts) -> sums.merge(group, counts, GroupAttempts.Counts::plus)));
        return sums.entrySet().stream()
                .filter(sum -> sum.getValue().onlyFails())
                .map(sum -> row(sum.getKey(), sum.getValue()))
                .sorted(Comparator.comparingLong(FailingGroup::failed).reversed())
                .limit(GroupAttempts.MAX_GROUPS)
                .toList();
    }

    private static FailingGroup row(String group, GroupAttempts.Counts counts) {
        return new FailingGroup(group, Math.max(counts.attempts(), counts.failed()), counts.failed());
    }
}
