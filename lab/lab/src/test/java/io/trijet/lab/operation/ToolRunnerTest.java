// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodeCommand;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.operation.Operation.Work;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ToolRunnerTest {
    @TempDir
    private Path directory;

    /// The learner has no nodes.
    private static final class NoNodes implements ToolRunner.Nodes {
        @Override
        public List<String> stopAll() {
            return List.of();
        }

        @Override
        public void start(List<String> names) {}
    }

    private static final class Unheard implements Work.Progress {
        @Override
        public void measuredBy(IntSupplier percent) {}

        @Override
        public void report(String text) {}

        @Override
        public void onCancel(Runnable how) {}
    }

    @Test
    void a_failed_tools_stderr_is_read_although_the_common_pool_is_busy() throws Exception {
        var release = new CountDownLatch(1);
        for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++)
            ForkJoinPool.commonPool().execute(() -> awaitQuietly(release));
        try {
            var failing = new NodeCommand(Path.of("/bin/sh"), List.of("-c", "echo it broke >&2; exit 3"));
            var errands = new ToolRunner(failing, directory, new NoNodes());
            var said = new CompletableFuture<String>();
            Thread.ofPlatform().daemon().start(() -> said.complete(failure(errands)));
            assertThat(said.get(10, TimeUnit.SECONDS)).isEqualTo("the command exited with code 3: it broke");
        } finally {
            release.countDown();
        }
    }

    private static String failure(ToolRunner errands) {
        try {
            return "came to " + errands.run(List.of(), new Unheard(), _ -> {});
        } catch (LabProblem problem) {
            return String.valueOf(problem.getMessage());
        } catch (Exception e) {
            return e.toString();
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
