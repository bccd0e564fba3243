// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.NodeId;
import io.trijet.world.SimulatedDisk;
import io.trijet.world.SimulatedNetwork;
import io.trijet.world.SimulatedNode;
import io.trijet.world.World;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/// The files of a shard's directory as bytes, which an attack modifies before they are read again.
///
/// A change has a byte for the file, two for the offset, one for the number of bytes, and the bytes. File
/// number 255 truncates the previous file there; with 254 the rest of the input replaces that file.
public final class DiskImage {
    private static final int TRUNCATE = 255;
    private static final int REPLACE = 254;
    private static final String SHARD = "group-0";

    private final List<String[]> names = new ArrayList<>();
    private final List<byte[]> contents = new ArrayList<>();

    /// A simulated machine with its running process.
    public record Machine(World world, SimulatedNode node) {
        public static Machine started() {
            var world = new World(1);
            var node = new SimulatedNode(world, new SimulatedNetwork(world), new NodeId("n0"));
            node.start();
            return new Machine(world, node);
        }

        public StorageContext context() {
            Disk disk = node.disk().directory(SHARD);
            return new StorageContext(disk, node.lane("broker-a"), node.clock(), node.meter());
        }

        /// Advances time so that pending disk operations complete.
        public void settle() {
            world.runFor(1_000_000_000L);
        }
    }

    private DiskImage() {}

    /// Captures all files in the machine's shard directory.
    public static DiskImage of(Machine machine) {
        var image = new DiskImage();
        var shard = machine.node().disk().directory(SHARD);
        image.take("", shard);
        for (var directory : shard.directories()) image.take(directory, shard.directory(directory));
        return image;
    }

    private void take(String directory, SimulatedDisk disk) {
        for (var name : disk.names()) {
            names.add(new String[] {directory, name});
            contents.add(disk.bytes(name));
        }
    }

    public int fileCount() {
        return names.size();
    }

    public byte[] content(int file) {
        return contents.get(file);
    }

    /// Returns true if all files whose names match the predicate are equal in both images.
    boolean isSame(DiskImage other, Predicate<String> name) {
        for (int i = 0; i < contents.size(); i++)
            if (name.test(name(i)) && !Arrays.equals(contents.get(i), other.contents.get(i))) return false;
        return true;
    }

    String name(int file) {
        return names.get(file)[1];
    }

    /// Returns a copy of this image with the changes encoded in the remaining bytes of `input`.
    public DiskImage changed(ByteBuffer input) {
        var image = new DiskImage();
        image.names.addAll(names);
        contents.forEach(content -> image.contents.add(content.clone()));
        int file = 0;
        while (input.remaining() >= 4) {
            int number = input.get() & 0xff;
            int at = input.getShort() & 0xffff;
            if (number == REPLACE) {
                var rest = new byte[input.remaining()];
                input.get(rest);
                image.contents.set(file, rest);
            } else if (number == TRUNCATE) {
                var content = image.contents.get(file);
                image.contents.set(file, Arrays.copyOf(content, Math.min(at, content.length)));
            } else {
                file = number % contents.size();
                image.overwrite(file, at, input);
            }
        }
        return image;
    }

    private void overwrite(int file, int at, ByteBuffer input) {
        var content = contents.get(file);
        int length = Math.min(input.get() & 0xff, input.remaining());
        int fits = Math.max(0, Math.min(length, content.length - at));
        if (fits > 0) input.duplicate().get(content, at, fits);
        input.position(input.position() + length);
    }

    /// Writes the files to the machine's disk.
    public void writeTo(Machine machine) throws IOException {
        var shard = machine.node().disk().directory(SHARD);
        for (int i = 0; i < names.size(); i++) {
            var directory = names.get(i)[0].isEmpty() ? shard : shard.directory(names.get(i)[0]);
            directory.replace(names.get(i)[1], MemorySegment.ofArray(contents.get(i)));
        }
    }
}
