// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.environment.NodeId;
import io.trijet.environment.ObjectStorage;
import io.trijet.environment.ObjectStorage.Content;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryStoreTest {
    @TempDir
    private Path directory;

    /// Fails after its first byte if it is not `sound`.
    private record Text(String text, boolean sound) implements Content {
        @Override
        public long bytes() {
            return text.length();
        }

        @Override
        public void read(long position, MemorySegment target) throws IOException {
            if (!sound) throw new IOException("the kept file is damaged");
            target.copyFrom(MemorySegment.ofArray(text.getBytes(UTF_8)).asSlice(position, target.byteSize()));
        }

        @Override
        public void close() {}
    }

    @Test
    void objects_are_stored_read_in_pieces_and_deleted() throws IOException {
        try (var store = new DirectoryStore(directory)) {
            assertThat(store.put("c1/broker-a/2", new Text("second", true))).isEqualTo(6);
            assertThat(store.put("c1/broker-a/1", new Text("first", true))).isEqualTo(5);
            store.put("c1/broker-b/3", new Text("third", true));
            assertThat(store.get("c1/broker-a/1", 1, 3)).asString(UTF_8).isEqualTo("irs");
            assertThat(store.get("c1/broker-a/1", 3, 10)).asString(UTF_8).isEqualTo("st");
            assertThat(store.get("c1/broker-a/1", 9, 1)).isEmpty();
            store.delete("c1/broker-a/1");
            store.delete("c1/broker-a/1");
            assertThat(store.get("c1/broker-a/2", 0, 6)).asString(UTF_8).isEqualTo("second");
            assertThatThrownBy(() -> store.get("c1/broker-a/1", 0, 1)).hasMessageContaining("file not found");
        }
    }

    @Test
    void an_upload_whose_source_fails_leaves_no_object() throws IOException {
        try (var store = new DirectoryStore(directory)) {
            assertThatThrownBy(() -> store.put("c1/broker-a/1", new Text("first", false)))
                    .hasMessageContaining("damaged");
            assertThat(directory.resolve("c1/broker-a")).isEmptyDirectory();
        }
    }

    @Test
    void a_partial_upload_is_not_readable_and_is_deleted_with_its_object_name() throws IOException {
        try (var store = new DirectoryStore(directory)) {
            store.put("c1/broker-a/1", new Text("first", true));
            var part = Files.writeString(directory.resolve("c1/broker-a/2.part"), "sec");
            assertThatThrownBy(() -> store.get("c1/broker-a/2", 0, 1)).hasMessageContaining("file not found");
            store.delete("c1/broker-a/2");
            assertThat(part).doesNotExist();
        }
    }

    @Test
    void a_directory_that_is_not_mounted_is_not_created() {
        try (var store = new DirectoryStore(directory.resolve("absent"))) {
            assertThatThrownBy(() -> store.put("c1/broker-a/1", new Text("first", true)))
                    .hasMessageContaining("create or mount it");
            assertThat(directory.resolve("absent")).doesNotExist();
        }
    }

    @Test
    void no_name_leads_out_of_the_directory() {
        try (var store = new DirectoryStore(directory)) {
            assertThatThrownBy(() -> store.get("../secret", 0, 1)).hasMessageContaining("invalid object name");
        }
    }

    @Test
    void a_call_after_the_archive_was_closed_fails_on_its_lane() {
        var world = new World(1);
        var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
        node.start();
        var archive = Archive.open(new ArchiveSettings.Directory(directory), node.meter());
        archive.close();
        var answers = new ArrayList<String>();
        archive.delete("1", node.lane("a"), new ObjectStorage.Callback<>() {
            @Override
            public void completed(String name) {
                answers.add(name);
            }

            @Override
            public void failed(IOException why) {
                answers.add(why.toString());
            }
        });
        assertThat(answers).isEmpty();

        world.runFor(1_000_000);
        assertThat(answers).singleElement().asString().contains("shutting down");
    }
}
