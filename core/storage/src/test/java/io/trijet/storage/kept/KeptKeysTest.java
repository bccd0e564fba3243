// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.storage.index.KeyHash;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class KeptKeysTest {
    private static final int PLACES = 20_000;

    private final KeptKeysDraft draft = new KeptKeysDraft();
    private final TreeMap<String, List<Integer>> all = new TreeMap<>();

    private void add(String key, int place) {
        draft.add(KeyHash.of(key), place);
        var places = all.computeIfAbsent(key, _ -> new ArrayList<>());
        if (places.isEmpty() || places.getLast() != place) places.add(place);
    }

    private byte[] write() {
        var bytes = new ByteArrayOutputStream();
        for (var next = draft.next(); next.byteSize() > 0; next = draft.next())
            bytes.writeBytes(next.toArray(ValueLayout.JAVA_BYTE));
        bytes.writeBytes(draft.blocks().toArray(ValueLayout.JAVA_BYTE));
        assertThat((long) bytes.size()).isEqualTo(KeptKeys.bytes(draft.count()));
        return bytes.toByteArray();
    }

    private KeptKeys read(byte[] bytes) {
        var whole = MemorySegment.ofArray(bytes);
        return new KeptKeys(whole::asSlice, 0, draft.count());
    }

    /// One key is in most messages, so that it fills several blocks.
    private void addMany() {
        var chance = new Random(1);
        for (int place = 0; place < PLACES; place++) {
            add("unique " + place, place);
            if (chance.nextInt(3) > 0) add("common", place);
            add("some " + chance.nextInt(50), place);
            if (chance.nextInt(10) == 0) add("unique " + place, place);
        }
    }

    @Test
    void a_key_lookup_returns_its_positions_newest_first() throws IOException {
        addMany();
        var keys = read(write());
        for (var key : all.entrySet()) {
            long hash = KeyHash.of(key.getKey());
            var places = new ArrayList<>(key.getValue());
            Collections.reverse(places);
            assertThat(keys.places(hash, PLACES, PLACES)).as(key.getKey()).isEqualTo(places);
            if (places.size() < 3) continue;
            assertThat(keys.places(hash, places.get(0), 2)).isEqualTo(places.subList(1, 3));
            assertThat(keys.places(hash, places.getLast(), 2)).isEmpty();
        }
        assertThat(keys.places(KeyHash.of("none"), PLACES, 9)).isEmpty();
    }

    @Test
    void a_lookup_in_an_empty_key_index_finds_nothing() throws IOException {
        assertThat(read(write()).places(KeyHash.of("none"), PLACES, 9)).isEmpty();
    }

    @Test
    void a_flipped_bit_in_the_key_index_is_detected() {
        addMany();
        var bytes = write();
        long hash = KeyHash.of("common");
        for (int at = 3; at < bytes.length; at += bytes.length / 50) {
            bytes[at] ^= 4;
            assertThatThrownBy(() -> {
                        for (var key : all.keySet()) read(bytes).places(KeyHash.of(key), PLACES, PLACES);
                    })
                    .hasMessageContaining("damaged");
            bytes[at] ^= 4;
        }
        bytes[bytes.length - 1] ^= 1;
        assertThatThrownBy(() -> read(bytes).places(hash, PLACES, 1)).hasMessageContaining("damaged");
    }
}
