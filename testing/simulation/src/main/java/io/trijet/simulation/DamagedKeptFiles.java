// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.world.World;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;

/// Corrupts the kept files of running nodes. Another replica always has an intact copy of each message.
///
/// In half of the seeds arbitrary bytes are corrupted, on the one machine with a failing disk. In the others all
/// replicas are corrupted at once, each in different records, so that no file is intact and yet nothing may be lost.
final class DamagedKeptFiles extends FaultSource {
    private static final int SECTOR_BYTES = 512;
    private static final int MIN_REPLICAS_FOR_ALL = 3;
    private static final int RETRY_MILLIS = 2_000;

    DamagedKeptFiles(FaultSource source, RandomGenerator chance) {
        super(source.injector, source.cluster, chance);
    }

    /// Corrupts a kept file: flips a bit or, half of the time, passes the file and a sector offset to `damage`.
    /// Retries until there is a file whose messages other replicas also have.
    void inject(SimulatedMember member, BiConsumer<KeptFileBytes, Long> damage) {
        if (isOver() || !cluster.plan().keeping().isTopicKept()) return;
        if (!tryInject(member, damage)) world.after(upTo(RETRY_MILLIS), () -> inject(any(), damage));
    }

    private boolean tryInject(SimulatedMember member, BiConsumer<KeptFileBytes, Long> damage) {
        int shard = chance.nextInt(cluster.shards().size());
        var replicas = cluster.members().stream()
                .filter(each -> SimulatedCluster.shard(each, cluster.shards().get(shard))
                        .isPresent())
                .toList();
        if (replicas.size() < 2 || !replicas.contains(member)) return false;
        long keptEverywhere = replicas.stream()
                .mapToLong(replica -> keptBelow(replica, shard))
                .min()
                .orElseThrow();
        return isEverywhere(world, cluster.plan())
                ? damageRecords(replicas, shard, keptEverywhere)
                : damageAnyBytes(member, shard, keptEverywhere, damage);
    }

    /// Returns true if this run corrupts all replicas. Always false if voters change, because the only replica with
    /// an intact copy of some record might leave.
    static boolean isEverywhere(World world, RunPlan plan) {
        return world.random("kept files rot everywhere").nextBoolean()
                && plan.nodes() >= MIN_REPLICAS_FOR_ALL
                && !plan.faults().contains(Fault.CHANGE_VOTERS);
    }

    /// Returns the position below which the replica's kept files are complete.
    private long keptBelow(SimulatedMember replica, int shard) {
        var directory = replica.machine().disk().directory("group-" + shard).directory("kept");
        if (directory.exists("incomplete")) return 0;
        return SimulatedCluster.shard(replica, cluster.shards().get(shard))
                .map(view -> view.replication().start())
                .orElse(0L);
    }

    /// Returns the kept files up to position `below` whose duplicated frames and tables are both intact, so that
    /// one of each survives the next corruption.
    private static List<KeptFileBytes> files(SimulatedMember member, int shard, long below) {
        return KeptFileBytes.of(member, shard).stream()
                .filter(file -> file.hasEqualFrames() && file.hasEqualTables() && file.to() <= below)
                .toList();
    }

    private boolean damageAnyBytes(
            SimulatedMember member, int shard, long below, BiConsumer<KeptFileBytes, Long> damage) {
        int number = cluster.members().indexOf(member);
        var files = files(member, shard, below);
        if (files.isEmpty() || !injector.mayCorrupt(number)) return false;
        injector.markCorrupted(number);
        var file = files.get(chance.nextInt(files.size()));
        // Both tables may lie in one sector, and no node starts without one.
        int sectors = file.tablesAt() / SECTOR_BYTES;
        if (sectors > 0 && chance.nextBoolean()) damage.accept(file, (long) chance.nextInt(sectors) * SECTOR_BYTES);
        else file.directory().rot(file.name(), anyOffset(file), chance.nextInt(8));
        return true;
    }

    /// Returns a random offset in the file; half of the time near the end, where the indexes are.
    private int anyOffset(KeptFileBytes file) {
        int size = file.size();
        return size - 1 - chance.nextInt(chance.nextBoolean() ? size : Math.ceilDiv(size, 8));
    }

    /// Corrupts a different record on each replica. A record's position determines the only replica on which it may
    /// be corrupted.
    private boolean damageRecords(List<SimulatedMember> replicas, int shard, long below) {
        if (replicas.size() < cluster.members().size() || below == 0) return false;
        long position = chance.nextLong(below);
        for (int number = 0; number < replicas.size(); number++) {
            int own = number;
            var file = files(replicas.get(number), shard, below).stream()
                    .filter(each -> each.to() > position)
                    .findFirst();
            var records = file.map(KeptFileBytes::records).orElse(List.of()).stream()
                    .filter(record -> record.position() / Long.BYTES % replicas.size() == own)
                    .toList();
            if (records.isEmpty()) continue;
            // Prevent any later disk replacement or rollback.
            if (!injector.isAnyCorrupted()) injector.markCorrupted(number);
            var record = records.get(chance.nextInt(records.size()));
            file.orElseThrow()
                    .directory()
                    .rot(file.get().name(), record.offset() + chance.nextInt(record.bytes()), chance.nextInt(8));
        }
        return true;
    }
}
