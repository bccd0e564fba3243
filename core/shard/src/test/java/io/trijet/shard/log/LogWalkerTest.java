// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.ColdReadException;
import io.trijet.environment.NodeId;
import io.trijet.storage.CommitLog;
import io.trijet.storage.DamagePolicy;
import io.trijet.storage.LogIdentity;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.StorageContext;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordKind;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class LogWalkerTest {
    private static final int STEP_BYTES = 1 << 20;

    private final World world = new World(1);
    private final SimulatedNode machine = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));

    /// Found by the simulator: a member that rebuilt its state read a record again that had rotted since it was
    /// indexed, and made state of it.
    @Test
    void a_second_walk_verifies_the_records_again() {
        var environment = machine.start();
        machine.lane("group").run(() -> {
            try {
                walkTwice(new StorageContext(
                        environment.disk(), machine.lane("group"), environment.clock(), environment.meter()));
            } catch (IOException | ColdReadException e) {
                throw new AssertionError(e);
            }
        });
    }

    private void walkTwice(StorageContext context) throws IOException, ColdReadException {
        var identity = new LogIdentity("cluster", "group");
        var config = StorageConfig.withSegments(64 * 1024);
        CommitLog.format(context, identity, config);
        var log = CommitLog.open(context, identity, config, DamagePolicy.REFUSE);
        var walker = new LogWalker(log);
        log.append(RecordKind.STATE, 1, 8, (target, _) -> target.fill((byte) 1));
        log.write();
        long end = log.end();
        var visited = new AtomicInteger();
        walker.walk(0, end, STEP_BYTES, _ -> visited.incrementAndGet() > 0);
        pushOutOfMemory(log, config);
        machine.disk().directory("log").rot("00000000000000000000", 34, 0);
        assertThatThrownBy(() -> walker.walk(0, end, STEP_BYTES, _ -> visited.incrementAndGet() > 0))
                .isInstanceOf(CorruptRecordException.class);
        assertThat(visited).hasValue(1);
        log.close();
    }

    private static void pushOutOfMemory(CommitLog log, StorageConfig config) throws IOException {
        for (int i = 0; i < 5; i++) {
            log.append(RecordKind.STATE, 1, config.batchBytes() / 4, (target, _) -> target.fill((byte) 2));
            log.write();
        }
    }
}
