// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.harness.cluster.ServerProfile;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.trial.Step;
import io.trijet.harness.trial.Trial;
import io.trijet.harness.workload.PipelinedLoad;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Runs a scenario for `chaos --server`, starting a new `PipelinedLoad` before each fault that is injected into a
/// healed cluster.
final class LoadedFaults {
    private static final String TOPIC = "chaos-pipelined";

    private LoadedFaults() {}

    /// Runs the steps under load, and leaves the cluster healed. The trial fails if an acknowledged message of the
    /// load is lost or stored twice.
    static void play(Trial trial, List<Step> steps) throws Failure, IOException, InterruptedException {
        for (var node : trial.cluster().processes().all()) ServerProfile.require(node);
        trial.createTopic(TOPIC, 1);
        var acknowledged = new ArrayList<Acknowledged>();
        for (var episode : episodes(steps)) {
            try (var load = PipelinedLoad.start(trial.plan().namesrvAddresses(), TOPIC, PipelinedLoad.IN_FLIGHT)) {
                load.awaitSaturated();
                trial.play(episode);
                acknowledged.addAll(load.stop());
            }
            trial.play("heal, settle");
        }
        var result = trial.verify(TOPIC, acknowledged);
        var summary = "pipelined sends: " + acknowledged.size() + " acknowledged, " + result.lost() + " lost, "
                + result.duplicated() + " duplicated";
        trial.log().note(summary);
        if (result.lost() > 0 || result.duplicated() > 0) trial.scene().addViolation(summary);
    }

    /// Splits the steps into episodes. A new episode starts whenever a fault is injected while no other fault is
    /// active.
    static List<List<Step>> episodes(List<Step> steps) {
        var episodes = new ArrayList<List<Step>>();
        boolean isHealed = true;
        for (var step : steps) {
            boolean isFault = step instanceof Step.Inject;
            if (episodes.isEmpty() || (isFault && isHealed)) episodes.add(new ArrayList<>());
            episodes.getLast().add(step);
            isHealed = step instanceof Step.Heal || (isHealed && !isFault);
        }
        return episodes;
    }
}
