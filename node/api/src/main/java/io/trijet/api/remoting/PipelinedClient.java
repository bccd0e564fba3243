// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.remoting;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.ResponseCode;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/// One connection to a broker or name server with many requests in flight. Thread-safe and non-blocking: one virtual
/// thread connects and reads, another writes.
public final class PipelinedClient implements Closeable {
    private static final int CONNECT_MILLIS = 5_000;

    private final Address address;
    private final CallerIdentity caller;
    private final Socket socket = new Socket();
    private final LinkedBlockingQueue<byte[]> unsent = new LinkedBlockingQueue<>();
    private final Map<Integer, CompletableFuture<Frame>> waiting = new HashMap<>();
    private int opaque;
    private Optional<IOException> ended = Optional.empty();
    private boolean isRetired;

    private PipelinedClient(Address address, CallerIdentity caller) {
        this.address = address;
        this.caller = caller;
    }

    public static PipelinedClient open(Address address, CallerIdentity caller) {
        var client = new PipelinedClient(address, caller);
        Thread.ofVirtual().name("read-" + address).start(client::read);
        return client;
    }

    /// Returns false once the connection has closed, or the node has asked its clients to reconnect.
    public synchronized boolean isUsable() {
        return ended.isEmpty() && !isRetired;
    }

    /// Sends a request. The future fails with an `IOException` if the connection closes before the response
    /// arrives.
    public synchronized CompletableFuture<Frame> call(int code, Fields fields, MemorySegment body) {
        if (ended.isPresent()) return CompletableFuture.failedFuture(ended.get());
        var answer = new CompletableFuture<Frame>();
        waiting.put(++opaque, answer);
        unsent.add(RemotingClient.request(code, opaque, fields, body, caller));
        return answer;
    }

    private void read() {
        try {
            var host = RemotingClient.host(address);
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(host, address.port()), CONNECT_MILLIS);
            var secured = caller.secure(socket, host, address.port());
            var out = secured.getOutputStream();
            var writer = Thread.ofVirtual().name("write-" + address).start(() -> write(out));
            try {
                var in = new DataInputStream(new BufferedInputStream(secured.getInputStream()));
                while (true) onFrame(RemotingClient.read(in, address, caller));
            } finally {
                writer.interrupt();
            }
        } catch (IOException e) {
            end(e);
        }
    }

    private void write(OutputStream out) {
        try {
            while (true) out.write(unsent.take());
        } catch (IOException e) {
            end(e);
        } catch (InterruptedException _) {
            // The connection has ended.
        }
    }

    private synchronized void onFrame(Frame frame) {
        var answer = frame.isResponse() ? waiting.remove(frame.opaque()) : null;
        if (answer == null) return;
        isRetired |= frame.code() == ResponseCode.GO_AWAY;
        answer.complete(frame);
        if (isRetired && waiting.isEmpty()) close();
    }

    /// Closes the connection and fails all requests in flight with the given exception.
    public synchronized void end(IOException why) {
        if (ended.isPresent()) return;
        ended = Optional.of(why);
        unsent.clear();
        try {
            socket.close();
        } catch (IOException e) {
            why.addSuppressed(e);
        }
        var lost = List.copyOf(waiting.values());
        waiting.clear();
        for (var answer : lost) answer.completeExceptionally(why);
    }

    @Override
    public void close() {
        end(new IOException("the connection was closed"));
    }
}
