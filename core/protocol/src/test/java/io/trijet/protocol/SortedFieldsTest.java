// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SortedFieldsTest {
    /// Names repeat, begin with each other, and share their first eight bytes.
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void fields_come_in_the_order_of_a_sorted_map(int seed) {
        var random = new Random(seed);
        for (int count = 0; count < 250; count += 1 + count / 3) {
            var fields = Fields.builder();
            var model = new TreeMap<String, String>();
            for (int i = 0; i < count; i++) {
                var name =
                        List.of("", "é", "seven..", "longer than eight").get(random.nextInt(4)) + random.nextInt(120);
                fields.add(name, i);
                model.put(name, Integer.toString(i));
            }
            var sorted = new SortedFields(fields.build());
            var found = new ArrayList<Map.Entry<String, String>>();
            for (var field = sorted.next(); field != null; field = sorted.next())
                found.add(Map.entry(field.name(), field.value()));
            assertThat(found).isEqualTo(List.copyOf(model.entrySet()));
        }
    }
}
