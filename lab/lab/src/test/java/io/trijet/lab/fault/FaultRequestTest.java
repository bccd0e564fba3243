// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.trijet.lab.http.LabProblem;
import io.trijet.lab.http.Parameters;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FaultRequestTest {
    private static FaultRequest request(String json) {
        return FaultRequest.of(Parameters.parse(json));
    }

    @Test
    void a_fault_request_is_parsed_with_its_peer_and_parameters() {
        assertThat(request("{\"kind\":\"delay\",\"node\":\"n0\",\"peer\":\"n1\",\"parameters\":{\"millis\":100}}"))
                .isEqualTo(new FaultRequest(LabFaultKind.DELAY, "n0", Optional.of("n1"), 100, 0));
        assertThat(request("{\"kind\":\"isolate\",\"node\":\"n0\",\"peer\":null,\"parameters\":{}}"))
                .isEqualTo(new FaultRequest(LabFaultKind.ISOLATE, "n0", Optional.empty(), 0, 0));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "{'kind':'isolate','node':'n0','peer':'n1'}; 'peer'; node (the node to isolate)",
                "{'kind':'isolate','node':'n0','parameters':{'millis':5}}; 'millis'; node (the node to isolate)",
                "{'kind':'delay','node':'n0','parameters':{'percent':5}}; 'percent'; millis (1 to 5000)",
                "{'kind':'delay','node':'n0','millis':5}; 'millis'; \"parameters\":{\"millis\":5}",
                "{'kind':'delay','node':'n0','parameters':{'milis':5}}; 'milis'; millis, percent",
                "{'kind':'delay','nod':'n0'}; 'nod'; kind, node, parameters, peer",
                "{'kind':'delay','node':'n0','parameters':5}; 'parameters'; fields",
                "{'node':'n0'}; 'kind'; {\"kind\":\"pause\"}",
            },
            quoteCharacter = '`')
    void a_field_that_the_fault_kind_does_not_accept_is_rejected(String json, String named, String hint) {
        assertThatThrownBy(() -> request(json.replace('\'', '"')))
                .asInstanceOf(type(LabProblem.class))
                .satisfies(problem -> assertThat(problem.status()).isEqualTo(400))
                .satisfies(problem -> assertThat(problem.detail()).contains(named))
                .satisfies(problem -> assertThat(problem.hint()).contains(hint));
    }
}
