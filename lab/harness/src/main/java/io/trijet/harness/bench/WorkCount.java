// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

/// A kind of work that `bench` counts. Counts vary less with the machine's other load than times do, so they show the
/// effect of a change that is smaller than the noise.
enum WorkCount {
    FSYNCS("fsyncs", "fsyncs of the logs"),
    BLOCK_REQUESTS("blockRequests", "write and flush requests of the whole disk"),
    DISK_BYTES("diskBytes", "bytes written to the whole disk"),
    SYSTEM_CALLS("readWriteCalls", "read and write system calls"),
    CONTEXT_SWITCHES("contextSwitches", "context switches"),
    ALLOCATED_BYTES("allocatedBytes", "heap bytes allocated"),
    MEMBER_MESSAGES("memberMessages", "messages between nodes"),
    LOOP_MICROS("eventLoopMicros", "CPU microseconds of event loops"),
    FSYNC_MICROS("fsyncMicros", "CPU microseconds of fsync threads"),
    COMPILER_MICROS("compilerMicros", "CPU microseconds of the JIT compilers");

    /// The name in JSON.
    final String key;

    final String title;

    WorkCount(String key, String title) {
        this.key = key;
        this.title = title;
    }
}
