// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.storage.DiskImage;
import io.trijet.storage.DiskImage.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Fuzzes a key index whose files were changed anywhere: it is opened and queried. See `QueueIndexAttack`.
public final class KeyIndexAttack implements FuzzTarget {
    private static final IndexConfig TINY = new IndexConfig(10, 1 << 20);
    private static final int MESSAGES = 45;

    private final DiskImage original;

    public KeyIndexAttack() {
        var machine = Machine.started();
        try (var keys = open(machine)) {
            for (int message = 0; message < MESSAGES; message++) {
                keys.append(KeyHash.of("topic#" + message % 7), 100L * message, 100L * message + 32, 1000 + message);
                keys.fedTo(100L * (message + 1));
                machine.settle();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        original = DiskImage.of(machine);
    }

    private static KeyIndex open(Machine machine) throws IOException {
        return KeyIndex.open(machine.context(), TINY, IndexMemory.standalone(), e -> {
            throw new UncheckedIOException(e);
        });
    }

    @Override
    public void attack(byte[] input) throws Exception {
        if (input.length == 0) return;
        boolean isRepaired = (input[0] & 1) != 0;
        var image = original.changed(ByteBuffer.wrap(input, 1, input.length - 1).slice());
        if (isRepaired) Runs.repair(image);
        var machine = Machine.started();
        image.writeTo(machine);
        try (var keys = open(machine)) {
            for (int key = 0; key < 7; key++) {
                for (var hit : keys.query("topic#" + key, 100, 0, Long.MAX_VALUE)) {
                    boolean isRight = hit.record() % 100 == 0 && hit.record() / 100 % 7 == key;
                    if (!isRepaired && !isRight) throw new AssertionError("key " + key + " resolves to " + hit);
                }
            }
        } catch (IOException e) {
            if (e.getMessage() == null) throw new AssertionError("rejected without a message", e);
        }
    }

    @Override
    public List<byte[]> seeds() {
        return QueueIndexAttack.seeds(original);
    }
}
