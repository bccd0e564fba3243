// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Disk.Fsynced;
import io.trijet.environment.Lane;
import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/// The thread that calls fsync for one directory, so that no lane blocks.
///
/// Fsyncs run in request order. Consecutive requests for the same file are served by one system call, which covers them
/// all because it begins after them. The thread starts with the first request and is never interrupted.
final class FsyncThread {
    /// The target of an fsync: a file, or the entries of a directory.
    interface Syncable {
        /// Blocks until all writes that preceded the call are durable.
        void fsync() throws IOException;
    }

    /// One request with its callback.
    private record Request(Syncable file, Lane lane, Fsynced callback) {}

    private final LinkedBlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private final String name;

    FsyncThread(String name) {
        this.name = name;
    }

    void fsync(Syncable file, Lane lane, Fsynced fsynced) {
        requests.add(new Request(file, lane, fsynced));
        if (started.compareAndSet(false, true)) {
            Thread.ofPlatform().name("flush-" + name).daemon(true).start(this::run);
        }
    }

    @SuppressWarnings("InfiniteLoopStatement") // Ends with the process, as its directory's lock does.
    private void run() {
        var batch = new ArrayList<Request>();
        while (true) {
            batch.add(next());
            requests.drainTo(batch);
            int from = 0;
            for (int to = 1; to <= batch.size(); to++) {
                boolean runEnds = to == batch.size()
                        || !batch.get(to).file().equals(batch.get(from).file());
                if (!runEnds) continue;
                serve(batch.subList(from, to));
                from = to;
            }
            batch.clear();
        }
    }

    private Request next() {
        try {
            return requests.take();
        } catch (InterruptedException e) {
            throw new IllegalStateException("the fsync thread was interrupted, which would close the log's files", e);
        }
    }

    private static void serve(Iterable<Request> sameFile) {
        try {
            sameFile.iterator().next().file().fsync();
            for (var request : sameFile) request.lane().post(request.callback()::done);
        } catch (IOException e) {
            for (var request : sameFile)
                request.lane().post(() -> request.callback().failed(e));
        }
    }
}
