// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.protocol.Command;
import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameWriter;
import io.trijet.protocol.ReplyFormat;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.Response;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.jspecify.annotations.Nullable;

/// A request on its way through this node: what is asked, who asks, from where and since when, and how the answer goes
/// back. Made once where it enters; then routed, forwarded, kept waiting and handled.
///
/// `content` is what `fields` and `body` say. The bytes of `body`, in `content` too, are valid until the call ends that
/// brought them, except in an `own` copy.
public record ArrivedRequest(
        Command command,
        Request content,
        Fields fields,
        MemorySegment body,
        ReplyFormat format,
        Connection connection,
        long arrivedNanos) {
    private static final long FORWARDED_HOLD_NANOS = 1_500_000_000L;

    /// Which user it says it is of; null if it is not signed.
    public @Nullable String user() {
        return fields.get(RequestSignature.ACCESS_KEY);
    }

    public Address remote() {
        return connection.remote();
    }

    public boolean isOneWay() {
        return format.isOneWay();
    }

    /// Another member handed it over, and may ask the next one if it is given back.
    public boolean isForwarded() {
        return connection instanceof MemberConnection;
    }

    /// How long it may wait for messages. A forwarded one is answered before the other member gives it up.
    public long mostHoldNanos(long limitNanos) {
        return isForwarded() ? Math.min(limitNanos, FORWARDED_HOLD_NANOS) : limitNanos;
    }

    /// The same with bytes of its own, to keep it.
    public ArrivedRequest own() {
        return body.byteSize() == 0 ? this : withBody(MemorySegment.ofArray(body.toArray(ValueLayout.JAVA_BYTE)));
    }

    public ArrivedRequest withBody(MemorySegment other) {
        var same = content instanceof Request.WithBody view ? view.withBody(other) : content;
        return new ArrivedRequest(command, same, fields, other, format, connection, arrivedNanos);
    }

    /// With more fields, which do not change what is asked.
    public ArrivedRequest withFields(Fields other) {
        return new ArrivedRequest(command, content, other, body, format, connection, arrivedNanos);
    }

    /// The same for somebody else, who waits for the answer.
    public ArrivedRequest askedBy(Connection other) {
        return new ArrivedRequest(command, content, fields, body, format.twoWay(), other, arrivedNanos);
    }

    /// The same request of the same client, whose answer takes this way to it.
    public ArrivedRequest answeredOver(Connection path) {
        return new ArrivedRequest(command, content, fields, body, format, path, arrivedNanos);
    }

    /// The same after it was made to wait until `nanos`: it may take as long as one that comes then. A pull
    /// commits nothing any more, since a later commit may have overtaken it.
    public ArrivedRequest heldUntil(long nanos) {
        var current = content instanceof Request.Pull pull ? pull.withoutProgress() : content;
        return new ArrivedRequest(command, current, fields, body, format, connection, nanos);
    }

    /// Answers at once, where nobody handles it.
    public void answer(Response response) {
        if (!isOneWay()) connection.push(new FrameWriter().response(format, response));
    }

    /// `remark` is shown to users: say what is wrong and what to do.
    public void refuse(int responseCode, String remark) {
        answer(Response.refuse(responseCode, remark));
    }

    /// Nothing of it was done here, nor will be: the member that handed it over may ask another, and a client whose
    /// connection is closed does so by itself.
    public void giveBack(String why) {
        if (connection instanceof MemberConnection member) member.giveBack();
        else connection.close(why);
    }
}
