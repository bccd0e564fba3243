// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.bench.LoadPlan.Quota;
import java.util.ArrayList;
import java.util.concurrent.Semaphore;

/// The threads of a load.
final class LoadThreads {
    private LoadThreads() {}

    /// Work of one thread. Threads are numbered from 0.
    interface Work {
        void run(int number) throws InterruptedException;
    }

    /// Sends `count` messages and blocks until the send completes. Latency is measured from `startNanos`.
    interface Send {
        void send(String topic, int count, long startNanos) throws InterruptedException;
    }

    /// Starts a send of `count` messages, and runs `done` once when it completes.
    interface AsyncSend {
        void start(String topic, int count, long startNanos, Runnable done) throws InterruptedException;
    }

    /// Runs `work` on `count` threads, and waits for all of them to finish.
    static void run(int count, Work work) throws InterruptedException {
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < count; i++) {
            int number = i;
            threads.add(Thread.ofPlatform().name("send-" + i).start(() -> {
                try {
                    work.run(number);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }));
        }
        for (var thread : threads) thread.join();
    }

    /// Sends asynchronously from the calling thread, with at most the plan's number of sends in flight. Returns
    /// when every message has an outcome.
    static void sendAllAsync(LoadPlan plan, AsyncSend send) throws InterruptedException {
        var quota = new Quota(plan);
        var window = new Semaphore(plan.inFlight());
        Runnable done = window::release;
        for (long first = quota.take(); first >= 0; first = quota.take()) {
            quota.awaitDue(first);
            window.acquire();
            send.start(plan.topicOf(first), quota.sizeOf(first), quota.dueNanos(first), done);
        }
        window.acquire(plan.inFlight());
    }

    /// Runs the standard load for any client: one thread per send in flight, each sending synchronously. Returns
    /// when every message of the plan has an outcome.
    static void sendAll(LoadPlan plan, Send send) throws InterruptedException {
        var quota = new Quota(plan);
        run(plan.inFlight(), _ -> {
            for (long first = quota.take(); first >= 0; first = quota.take()) {
                quota.awaitDue(first);
                send.send(plan.topicOf(first), quota.sizeOf(first), quota.dueNanos(first));
            }
        });
    }
}
