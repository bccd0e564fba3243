// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.earlier;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.util.OptionalDouble;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// The result of one run of `bench -o json` or `bench consume -o json`, from either build. `isWhole` is false if some
/// messages were not acknowledged or not delivered. Only sends have a latency.
record BuildFigures(double messagesPerSecond, OptionalDouble p99Millis, double brokerCpuPerMillion, boolean isWhole) {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    static BuildFigures of(byte[] report, boolean isWhole) throws Failure {
        try {
            var reported = JSON.readTree(report);
            var p99 = reported.path("latencyMillis").path("p99");
            return new BuildFigures(
                    reported.required("messagesPerSecond").asDouble(),
                    p99.isMissingNode() ? OptionalDouble.empty() : OptionalDouble.of(p99.asDouble()),
                    reported.required("cpu").required("brokersPerMillion").asDouble(),
                    isWhole);
        } catch (JacksonException e) {
            throw new Failure(
                    ExitCode.INTERNAL, "a benchmark's output cannot be parsed: " + e.getOriginalMessage(), "", e);
        }
    }
}
