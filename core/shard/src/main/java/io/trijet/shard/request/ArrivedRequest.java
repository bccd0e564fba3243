// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.protocol.Command;
import io.trijet.protocol.Fields;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.FrameWriter;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Limits;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.ReplyFormat;
import io.trijet.protocol.Request;
import io.trijet.protocol.RequestEncoder;
import io.trijet.protocol.RequestSignature;
import io.trijet.protocol.Response;
import io.trijet.protocol.Result;
import io.trijet.protocol.ResultCodec;
import io.trijet.protocol.name.Language;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A request on its way through this node: its content, sender, origin and arrival time, and the path for its response.
/// Created once where it enters, then routed, forwarded, parked and handled.
///
/// `content` is the decoded form of `fields` and `body`. The bytes of `body`, also those in `content`, are valid only
/// during the call that delivered them, except in an `own` copy. A request with a `submission` arrived as a value: it
/// has no fields except an `OperatorCall.header`, and owns its bytes.
public record ArrivedRequest(
        Command command,
        Request content,
        Fields fields,
        MemorySegment body,
        ReplyFormat format,
        Connection connection,
        long arrivedNanos,
        @Nullable Submission submission) {
    private static final long FORWARDED_HOLD_NANOS = 1_500_000_000L;
    private static final String COMMIT_OFFSET = "commitOffset";
    private static final String SIGNED_COMMIT_OFFSET = "trijetSignedCommitOffset";

    public static ArrivedRequest submitted(
            Request.Encodable content, Submission submission, Connection connection, long nowNanos) {
        var language = submission.principal().map(Principal::language).orElse(Language.JAVA);
        return new ArrivedRequest(
                RequestEncoder.command(content),
                content,
                Fields.NONE,
                content instanceof Request.Send send ? send.body() : Response.NO_BODY,
                new ReplyFormat(HeaderEncoding.ROCKETMQ, language, FrameCodec.VERSION, 0, false),
                connection,
                nowNanos,
                submission);
    }

    /// Empty for a request that came as a frame, and for the node's own.
    public Optional<Principal> principal() {
        return submission == null ? Optional.empty() : submission.principal();
    }

    /// Which user it says it is of; null if it is not signed.
    public @Nullable String user() {
        return submission == null
                ? fields.get(RequestSignature.ACCESS_KEY)
                : principal().map(Principal::user).orElse(null);
    }

    public Address remote() {
        return connection.remote();
    }

    public boolean isOneWay() {
        return format.isOneWay();
    }

    /// True if executing it twice has the same effect as once, so that it may be forwarded again when its outcome is
    /// unknown. Only the first decision on a transaction counts.
    public boolean isRepeatable() {
        return content instanceof Request.EndTransaction;
    }

    /// Whether another member forwarded it; that member may try the next leader if it is given back.
    public boolean isForwarded() {
        return connection instanceof RemoteClientConnection;
    }

    /// True if it asks for messages, and so may wait although the node is idle.
    public boolean isPoll() {
        return content instanceof Request.Pull
                || content instanceof Request.Pop
                || content instanceof Request.Notification;
    }

    /// How long it may wait for messages. A forwarded one is answered before the other member gives it up.
    public long maxHoldNanos(long limitNanos) {
        return isForwarded() ? Math.min(limitNanos, FORWARDED_HOLD_NANOS) : limitNanos;
    }

    /// A long poll starts its request budget anew, because the time that it has waited for messages was no delay.
    /// Otherwise the next leader could pop messages after this node has given the request up. A version 5 client's
    /// pop keeps its end, which follows from the call's deadline. Any other request is returned as it is.
    public ArrivedRequest pollingFrom(long nowNanos) {
        boolean isLongPoll = switch (content) {
            case Request.Pop pop -> pop.pollMillis() > 0;
            case Request.Notification wait -> wait.pollMillis() > 0;
            case Request.Pull pull -> PullSysFlag.has(pull.sysFlag(), PullSysFlag.SUSPEND);
            default -> false;
        };
        if (!isLongPoll) return this;
        if (submission == null)
            return new ArrivedRequest(command, content, fields, body, format, connection, nowNanos, null);
        long waitedMillis = (nowNanos - arrivedNanos) / 1_000_000;
        if (waitedMillis == 0 || !(content instanceof Request.Pop pop)) return this;
        return new ArrivedRequest(
                command, pop.after(waitedMillis), fields, body, format, connection, nowNanos, submission);
    }

    /// The same with bytes of its own, to keep it.
    public ArrivedRequest own() {
        if (submission != null) return this;
        // Even an empty view throws when it is copied after its buffer was freed.
        return withBody(body.byteSize() == 0 ? Response.NO_BODY : HeapBytes.copyOf(body));
    }

    public ArrivedRequest withBody(MemorySegment other) {
        var same = content instanceof Request.WithBody view ? view.withBody(other) : content;
        return new ArrivedRequest(command, same, fields, other, format, connection, arrivedNanos, submission);
    }

    /// The same with an equal content, a copy of these fields, and nothing else of its frame, which may be large.
    public ArrivedRequest reducedTo(Request equal, Fields kept) {
        var own =
                kept.bytes() == 0 ? Fields.NONE : Fields.builder().addAll(kept).build();
        return new ArrivedRequest(command, equal, own, Response.NO_BODY, format, connection, arrivedNanos, submission);
    }

    /// With more fields, which do not change what is asked.
    public ArrivedRequest withFields(Fields other) {
        return new ArrivedRequest(command, content, other, body, format, connection, arrivedNanos, submission);
    }

    /// The same for somebody else, who waits for the answer.
    public ArrivedRequest askedBy(Connection other) {
        return new ArrivedRequest(command, content, fields, body, format.twoWay(), other, arrivedNanos, submission);
    }

    /// The same request of the same client, whose answer takes this way to it.
    public ArrivedRequest answeredOver(Connection path) {
        return new ArrivedRequest(command, content, fields, body, format, path, arrivedNanos, submission);
    }

    /// The same, submitted in another way.
    public ArrivedRequest with(Submission other) {
        return new ArrivedRequest(command, content, fields, body, format, connection, arrivedNanos, other);
    }

    /// The same after it was made to wait until `nanos`: it is `delayed`, and may take as long as one that arrives
    /// then.
    public ArrivedRequest heldUntil(long nanos) {
        var delayed = delayed();
        return new ArrivedRequest(
                command, delayed.content, delayed.fields, body, format, connection, nanos, submission);
    }

    /// The same after later requests may have overtaken it: a pull no longer commits an offset, which could move its
    /// group back. This changes `fields` as well as `content`, because a forwarded request travels as its fields.
    public ArrivedRequest delayed() {
        if (!(content instanceof Request.Pull pull) || pull.commitOffset() < 0) return this;
        var changed = fieldsWithCommitOffset("-1")
                .add(SIGNED_COMMIT_OFFSET, String.valueOf(fields.get(COMMIT_OFFSET)))
                .build();
        return new ArrivedRequest(
                command, pull.withoutProgress(), changed, body, format, connection, arrivedNanos, submission);
    }

    /// With the fields that its sender signed, which `delayed` may have changed. Only to verify the signature again.
    public ArrivedRequest asSigned() {
        var signed = content instanceof Request.Pull ? fields.get(SIGNED_COMMIT_OFFSET) : null;
        return signed == null ? this : withFields(fieldsWithCommitOffset(signed).build());
    }

    private Fields.Builder fieldsWithCommitOffset(String offset) {
        var copy = Fields.builder();
        fields.forEach((name, value) -> {
            if (!name.equals(COMMIT_OFFSET) && !name.equals(SIGNED_COMMIT_OFFSET)) copy.add(name, value);
        });
        return copy.add(COMMIT_OFFSET, offset);
    }

    /// Answers at once, where nobody handles it.
    public void answer(Result result) {
        if (submission != null) submission.reply().accept(result);
        else if (!isOneWay()) connection.push(new FrameWriter().response(format, ResultCodec.write(result)));
    }

    /// Passes on the response of the member to which it was forwarded.
    public void relay(MemorySegment frame, Limits limits) {
        if (submission == null) connection.push(frame);
        else answer(ResultCodec.read(content, frame, limits));
    }

    /// `remark` is shown to users: say what is wrong and what to do.
    public void reject(int responseCode, String remark) {
        answer(Response.reject(responseCode, remark));
    }

    /// Declares that the request was not and will not be executed here. The member that forwarded it may try
    /// another node; a client whose connection is closed does so itself.
    public void giveBack(String why) {
        if (connection instanceof RemoteClientConnection member) member.giveBack();
        else connection.close(why);
    }
}
