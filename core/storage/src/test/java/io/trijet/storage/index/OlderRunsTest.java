// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.NodeId;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Index files as nodes wrote them before entries of queues had a check each: twenty messages of the log that
/// `ConsumeQueuesTest` and `KeyIndexTest` pretend to read.
final class OlderRunsTest {
    private static final String QUEUES_0 = """
        VFJKUd7MNtcAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA+gAAAClSSFMZnj2zEEAB3RvcGljLTAAAAAAAAAAAAAAAAAAAAAAAAAAAk0+
        1RwAB3RvcGljLTEAAAABAAAAAAAAAAAAAAACAAAAAiv2l5oAB3RvcGljLTIAAAACAAAAAAAAAAAAAAAEAAAAAgk7XEsAB3RvcGlj
        LTAAAAADAAAAAAAAAAAAAAAGAAAAAo5wz2wAB3RvcGljLTEAAAAEAAAAAAAAAAAAAAAIAAAAAierTmgAAAAAAAAAIAAAADwAAAAA
        AAAAIAAAAAAAAAAAAAACFAAAADz////7AAAAIAAAAAAAAAAAAAAAhAAAADz/////AAAAIAAAAAAAAAAAAAACeAAAADz////6AAAA
        IAAAAAAAAAAAAAAA6AAAADz////+AAAAIAAAAAAAAAAAAAAC3AAAADz////5AAAAIAAAAAAAAAAAAAABTAAAADz////9AAAAIAAA
        AAAAAAAAAAADQAAAADz////4AAAAIAAAAAAAAAAAAAABsAAAADz////8AAAAIAAAAAAAAAAAAAADpAAAADz////3AAAAIAAAAAA=\
        """;

    private static final String QUEUES_1 = """
        VFJKUQJ/jR4AAAAAAAAAAQAAAAAAAAPoAAAAAAAAB9AAAAClOr1XUueqXloAB3RvcGljLTAAAAAAAAAAAAAAAAIAAAAAAAAAAjl1
        sRsAB3RvcGljLTEAAAABAAAAAAAAAAIAAAACAAAAAkvQspkAB3RvcGljLTIAAAACAAAAAAAAAAIAAAAEAAAAAt2Iu8sAB3RvcGlj
        LTAAAAADAAAAAAAAAAIAAAAGAAAAAkyfJpYAB3RvcGljLTEAAAAEAAAAAAAAAAIAAAAIAAAAAna5/yQAAAAAAAAECAAAADz////2
        AAAAIAAAAAAAAAAAAAAF/AAAADz////xAAAAIAAAAAAAAAAAAAAEbAAAADz////1AAAAIAAAAAAAAAAAAAAGYAAAADz////wAAAA
        IAAAAAAAAAAAAAAE0AAAADz////0AAAAIAAAAAAAAAAAAAAGxAAAADz////vAAAAIAAAAAAAAAAAAAAFNAAAADz////zAAAAIAAA
        AAAAAAAAAAAHKAAAADz////uAAAAIAAAAAAAAAAAAAAFmAAAADz////yAAAAIAAAAAAAAAAAAAAHjAAAADz////tAAAAIAAAAAA=\
        """;

    private static final String KEYS_0 = """
        VFJKS/waaQIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA+gAAAAYneL3LmRD8B0AAAACAAAACgAAAAAAAAPoAAAAAAAAA/EAAAAAAAAA
        AwAAAAq76Sw/BNUDLAAAAAAAAADoAAAAAAAAA+oAAAAgaoDtBAdQ8ogNYb6KAAAAAAAAAbAAAAAAAAAD7AAAACB4xWbKu+ksPwTV
        AywAAAAAAAADpAAAAAAAAAPxAAAAIGNvBaQVXl2Ts4A2jwAAAAAAAAAgAAAAAAAAA+gAAAAg0IfoUCJIqV9299xHAAAAAAAAAIQA
        AAAAAAAD6QAAACDTtby8fc9jN86CAZEAAAAAAAABTAAAAAAAAAPrAAAAIFXkTfz5KFmhI/C2XwAAAAAAAAIUAAAAAAAAA+0AAAAg
        JssKTCfoW6MzulTbAAAAAAAAAngAAAAAAAAD7gAAACCIZEd/FV5dk7OANo8AAAAAAAAC3AAAAAAAAAPvAAAAIPK8qCMiSKlfdvfc
        RwAAAAAAAANAAAAAAAAAA/AAAAAgdZ+qEA==\
        """;

    private static final String KEYS_1 = """
        VFJKSyBhHasAAAAAAAAAAQAAAAAAAAPoAAAAAAAAB9AAAAAY1ulkPwfKWnQAAAACAAAACgAAAAAAAAPyAAAAAAAAA/sAAAAAAAAA
        AwAAAAoHUPKIDWG+igAAAAAAAARsAAAAAAAAA/MAAAAghR1/mbvpLD8E1QMsAAAAAAAABmAAAAAAAAAD+AAAACBkkNhZB1DyiA1h
        vooAAAAAAAAHKAAAAAAAAAP6AAAAIETQX0l9z2M3zoIBkQAAAAAAAAQIAAAAAAAAA/IAAAAgecUscfkoWaEj8LZfAAAAAAAABNAA
        AAAAAAAD9AAAACBVHm1MJ+hbozO6VNsAAAAAAAAFNAAAAAAAAAP1AAAAIFG9w5sVXl2Ts4A2jwAAAAAAAAWYAAAAAAAAA/YAAAAg
        t6p/tiJIqV9299xHAAAAAAAABfwAAAAAAAAD9wAAACDH0f/Gfc9jN86CAZEAAAAAAAAGxAAAAAAAAAP5AAAAIDlqiED5KFmhI/C2
        XwAAAAAAAAeMAAAAAAAAA/sAAAAgOIxegg==\
        """;

    private static final IndexConfig TINY = new IndexConfig(10, 1 << 20);

    private final World world = new World(1);
    private final SimulatedNode node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
    private final List<IOException> failures = new ArrayList<>();

    OlderRunsTest() throws IOException {
        node.start();
        put(directory("queues"), QUEUES_0, QUEUES_1);
        put(directory("keys"), KEYS_0, KEYS_1);
    }

    private SimulatedDisk directory(String index) {
        return node.disk().directory("group-0").directory(index);
    }

    private static void put(SimulatedDisk disk, String... runs) throws IOException {
        for (int i = 0; i < runs.length; i++)
            disk.replace(
                    RunFile.name(i),
                    MemorySegment.ofArray(Base64.getMimeDecoder().decode(runs[i])));
    }

    private StorageContext context() {
        return new StorageContext(node.disk().directory("group-0"), node.lane("a"), node.clock(), node.meter());
    }

    @Test
    void runs_of_the_older_format_are_readable_and_merge_with_new_ones() throws IOException {
        var queues = ConsumeQueues.open(context(), TINY, IndexMemory.standalone(), failures::add);
        var keys = KeyIndex.open(context(), TINY, IndexMemory.standalone(), failures::add);
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_DROPPED)).isZero();
        ConsumeQueuesTest.assertHolds(queues, 0, 20);
        KeyIndexTest.assertHolds(keys, 20);
        ConsumeQueuesTest.feed(queues, 200);
        KeyIndexTest.feed(keys, 200);
        world.runFor(Duration.ofSeconds(5).toNanos());
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_MERGED)).isPositive();
        assertThat(directory("queues").names()).doesNotContain(RunFile.name(1));
        ConsumeQueuesTest.assertHolds(queues, 0, 200);
        KeyIndexTest.assertHolds(keys, 200);
        assertThat(failures).isEmpty();
    }

    @Test
    void damaged_runs_of_the_older_format_are_dropped_at_startup() throws IOException {
        directory("queues").rot(RunFile.name(0), directory("queues").bytes(RunFile.name(0)).length - 10, 3);
        node.kill();
        node.start();
        assertThat(ConsumeQueues.open(context(), TINY, IndexMemory.standalone(), failures::add)
                        .position())
                .isZero();
        assertThat(node.meter().count(StorageMetric.INDEX_RUNS_DROPPED)).isEqualTo(2);
    }
}
