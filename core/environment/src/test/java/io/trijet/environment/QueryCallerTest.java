// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;

final class QueryCallerTest {
    @Test
    void a_derived_caller_converts_the_result_and_passes_a_failure_on() {
        var outcomes = new ArrayList<String>();
        var caller = new QueryCaller<String>() {
            @Override
            public void accept(String result) {
                outcomes.add(result);
            }

            @Override
            public void failed() {
                outcomes.add("failed");
            }
        };
        caller.through(Integer::toHexString).accept(255);
        caller.through(Integer::toHexString).failed();
        assertThat(outcomes).containsExactly("ff", "failed");
    }
}
