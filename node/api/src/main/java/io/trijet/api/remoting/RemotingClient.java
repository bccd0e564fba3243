// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.remoting;

import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Limits;
import io.trijet.protocol.MalformedFrameException;
import io.trijet.protocol.Response;
import io.trijet.protocol.name.Language;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.function.Function;

/// One connection to a broker or name server that sends one request at a time and waits for the response. Owned by one
/// thread.
public final class RemotingClient implements Closeable {
    /// The size of the read buffer, small because thousands of connections may be open. Larger reads bypass it.
    private static final int BUFFER_BYTES = 4 << 10;

    private final Address address;
    private final CallerIdentity caller;
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private int opaque;

    private RemotingClient(Address address, CallerIdentity caller, Socket socket) throws IOException {
        this.address = address;
        this.caller = caller;
        this.socket = socket;
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        out = socket.getOutputStream();
    }

    /// Opens a connection. The timeout applies to connecting, and then to each response.
    public static RemotingClient connect(Address address, Duration timeout, CallerIdentity caller) throws IOException {
        var socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(new InetSocketAddress(host(address), address.port()), (int) timeout.toMillis());
            return new RemotingClient(address, caller, caller.secure(socket, host(address), address.port()));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /// Returns the host, without the brackets of an IPv6 address.
    public static String host(Address address) {
        var host = address.host();
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    public Address address() {
        return address;
    }

    /// Sends a request and waits for its response. Requests that the server sends in the meantime are ignored.
    public Frame call(int code, Fields fields, MemorySegment body) throws IOException {
        int id = opaque++;
        out.write(request(code, id, fields, body, caller));
        out.flush();
        while (true) {
            var frame = read(in, address, caller);
            if (frame.isResponse() && frame.opaque() == id) return frame;
        }
    }

    public Frame call(int code, Fields fields) throws IOException {
        return call(code, fields, Response.NO_BODY);
    }

    /// Signs a request and encodes it in the wire format. The header is JSON, unless its escapes, of up to six
    /// bytes per character, make it too long for a broker.
    public static byte[] request(int code, int opaque, Fields fields, MemorySegment body, CallerIdentity caller) {
        Function<HeaderEncoding, MemorySegment> encode = encoding -> FrameCodec.encode(caller.sign(
                new Frame(encoding, code, Language.JAVA, FrameCodec.VERSION, opaque, 0, null, fields, body)));
        var json = encode.apply(HeaderEncoding.JSON);
        long headerBytes = json.byteSize() - FrameCodec.PREFIX_BYTES - body.byteSize();
        boolean isBinary = headerBytes > Limits.DEFAULT.headerBytes() && code <= Short.MAX_VALUE;
        return (isBinary ? encode.apply(HeaderEncoding.ROCKETMQ) : json).toArray(ValueLayout.JAVA_BYTE);
    }

    static Frame read(DataInputStream in, Address address, CallerIdentity caller) throws IOException {
        try {
            int declared = in.readInt();
            var bytes = new byte[FrameCodec.frameBytes(declared, Limits.DEFAULT)];
            var frame = MemorySegment.ofArray(bytes);
            frame.set(ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN), 0, declared);
            in.readFully(bytes, 4, bytes.length - 4);
            return FrameCodec.decode(frame, Limits.DEFAULT);
        } catch (EOFException e) {
            throw new IOException("it closed the connection" + caller.disconnectHint(), e);
        } catch (MalformedFrameException e) {
            throw new IOException(address + " sent an invalid frame: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
