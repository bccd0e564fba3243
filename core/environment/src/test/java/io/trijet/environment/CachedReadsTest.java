// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.trijet.environment.CachedReads.Mode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CachedReadsTest {
    private static void miss() {
        throw CachedReads.miss((_, _, _, _) -> {});
    }

    @Test
    void the_innermost_mode_applies_and_ends_with_its_call() throws Exception {
        var modes = new ArrayList<Mode>();
        CachedReads.attemptStep(() -> {
            CachedReads.blockingStep(() -> modes.add(CachedReads.mode()));
            modes.add(CachedReads.mode());
        });
        assertThrows(ColdReadException.class, () -> CachedReads.attemptStep(CachedReadsTest::miss));
        modes.add(CachedReads.mode());
        assertThat(modes).containsExactly(Mode.BLOCK, Mode.ABORT, Mode.UNDECLARED);
    }

    @Test
    void results_and_errors_pass_through_an_attempt() throws Exception {
        assertThat(CachedReads.attempt(() -> "data")).isEqualTo("data");
        assertThrows(
                IOException.class,
                () -> CachedReads.attemptStep(() -> {
                    throw new IOException("bad sector");
                }));
    }

    @Test
    void the_items_after_a_cold_one_are_attempted_too() {
        var read = new ArrayList<Integer>();
        assertThrows(
                ColdReadException.class,
                () -> CachedReads.attemptEach(List.of(1, 2, 3), item -> {
                    if (item == 2) miss();
                    read.add(item);
                }));
        assertThat(read).containsExactly(1, 3);
    }
}
