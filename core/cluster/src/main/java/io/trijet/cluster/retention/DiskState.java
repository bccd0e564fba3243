// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.retention;

import java.util.List;

/// How full one node's disk is, and how much of it each shard could free by deleting its log. All values are in
/// thousandths of the disk; `reclaimablePermille` is indexed by shard number. Pending delayed messages count as
/// free space.
record DiskState(int usedPermille, List<Integer> reclaimablePermille) {
    DiskState {
        reclaimablePermille = List.copyOf(reclaimablePermille);
    }

    int reclaimableBy(int shard) {
        return shard < reclaimablePermille.size() ? reclaimablePermille.get(shard) : 0;
    }

    /// Returns the disk usage that would remain if every log were deleted: messages retained beyond the commit log,
    /// indexes, open segments and unrelated files.
    int fixedPermille() {
        return usedPermille
                - reclaimablePermille.stream().mapToInt(Integer::intValue).sum();
    }
}
