// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ChosenHeapTest {
    private static List<String> line(int mebibytes, String options) {
        var text = "java -Xmx64m -XX:MaxDirectMemorySize=%sm -Xmx%sm -Dtrijet.heap.ceiling=1000m %s Main server"
                .formatted(2 * mebibytes, mebibytes, options);
        return List.of(text.split(" "));
    }

    @Test
    void the_heap_grows_up_to_the_ceiling_and_never_shrinks() {
        var heap = ChosenHeap.in(line(256, "-ea")).orElseThrow();

        assertThat(heap.raisedTo(600)).isEqualTo(line(600, "-ea"));
        assertThat(heap.raisedTo(1001)).isEqualTo(line(1000, "-ea"));
        assertThat(heap.raisedTo(1)).isEqualTo(line(256, "-ea"));
    }

    @Test
    void a_heap_that_the_operator_chose_stays() {
        assertThat(ChosenHeap.in(line(256, "-Xmx300m"))).isEmpty();
        assertThat(ChosenHeap.in(List.of("java", "Main", "server"))).isEmpty();
    }
}
