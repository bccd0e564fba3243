// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.json;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StepwiseEncoderTest {
    /// Ten members and elements. The key that is an object counts with its member.
    private static final String TEXT = "{\"a\":[1,[],{},{\"b\":\"\\n\"}],{\"k\":1}:{\"c\":null,\"d\":true},\"e\":2}";

    @ParameterizedTest
    @CsvSource({"1, 10", "3, 4", "9, 2", "10, 1", "11, 1"})
    void nested_values_are_written_in_bounded_steps(int perStep, int expectedSteps) {
        var encoder = new StepwiseEncoder(Json.read(MemorySegment.ofArray(TEXT.getBytes(UTF_8))));

        int steps = 1;
        while (!encoder.writeValues(perStep)) steps++;

        assertThat(steps).isEqualTo(expectedSteps);
        assertThat(new String(encoder.finish().toArray(JAVA_BYTE), UTF_8)).isEqualTo(TEXT);
    }
}
