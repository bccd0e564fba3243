// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.PipelinedClient;
import io.trijet.environment.Address;
import io.trijet.mirror.MirrorLink;
import io.trijet.mirror.MirrorSite;
import io.trijet.mirror.MirrorTimer;
import io.trijet.mirror.SiteException;
import io.trijet.protocol.Frame;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// The thread, the clock and the sockets of a mirror: one connection to each node, whatever the number of queues.
public final class MirrorRuntime implements MirrorTimer, AutoCloseable {
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().name("mirror").daemon().factory(), new ThreadPoolExecutor.DiscardPolicy());
    private final List<Map<Address, PipelinedClient>> connections = new ArrayList<>();

    public MirrorRuntime() {
        thread.setRemoveOnCancelPolicy(true);
    }

    /// Returns a client for the cluster with the given name servers, which authenticates as `caller`.
    public MirrorSite site(List<Address> nameServers, CallerIdentity caller) {
        var clients = new ConcurrentHashMap<Address, PipelinedClient>();
        connections.add(clients);
        return new MirrorSite(
                nameServers,
                (to, call) -> ask(
                        clients.compute(
                                to,
                                (_, known) ->
                                        known != null && known.isUsable() ? known : PipelinedClient.open(to, caller)),
                        to,
                        call));
    }

    /// Sends a request. A timeout closes the connection, because the node may be hung.
    private CompletableFuture<Frame> ask(PipelinedClient client, Address to, MirrorLink.Call call) {
        var timeout = thread.schedule(
                () -> client.end(new IOException("no response within "
                        + Duration.ofNanos(call.timeoutNanos()).toSeconds() + " s")),
                call.timeoutNanos(),
                TimeUnit.NANOSECONDS);
        return client.call(call.code(), call.fields(), call.body())
                .handleAsync(
                        (answer, failure) -> {
                            timeout.cancel(false);
                            if (failure != null)
                                throw new SiteException(
                                        SiteException.Kind.UNREACHABLE, to + ": " + failure.getMessage());
                            return answer;
                        },
                        thread);
    }

    /// Starts the work on the mirror's thread.
    public <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> work) {
        return after(0).thenComposeAsync(_ -> work.get(), thread);
    }

    /// Runs the work on the mirror's thread, and waits for its result. `hint` supplies the advice for a failed
    /// request.
    public <T> T await(Supplier<CompletableFuture<T>> work, Function<SiteException.Kind, String> hint)
            throws Failure, InterruptedException {
        try {
            return start(work).get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof SiteException cause)) throw new IllegalStateException(e.getCause());
            int code = switch (cause.kind()) {
                case UNREACHABLE -> ExitCode.UNREACHABLE;
                case BUSY -> ExitCode.TRY_AGAIN;
                case FORBIDDEN, NOT_FOUND, REFUSED -> ExitCode.REJECTED;
            };
            throw new Failure(code, cause.reason(), hint.apply(cause.kind()), cause);
        }
    }

    @Override
    public CompletableFuture<Void> after(long nanos) {
        var over = new CompletableFuture<Void>();
        var _ = thread.schedule(() -> over.complete(null), nanos, TimeUnit.NANOSECONDS);
        return over;
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public void close() {
        thread.shutdownNow();
        for (var clients : connections) clients.values().forEach(PipelinedClient::close);
    }
}
