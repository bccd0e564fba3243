// SPDX-License-Identifier: Apache-2.0
/// Disks for benchmarks, and their page cache. Start with `SlowDisk`, whose reads take as long as a cloud disk's.
@NullMarked
package io.trijet.harness.disk;

import org.jspecify.annotations.NullMarked;
