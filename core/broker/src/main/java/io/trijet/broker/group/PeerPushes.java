// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.dispatch.forward.Forwarder;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.HeaderEncoding;
import io.trijet.protocol.Push;
import io.trijet.protocol.PushToClient;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.name.Language;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.LevelTooLow;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.InternalConnection;
import io.trijet.shard.request.RequestFrames;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;

/// Forwards a push to the node to which its client is connected. Owned by the first shard's lane.
///
/// Below `FeatureLevel.ACCOUNTS`, other nodes accept only `CONSUME_MESSAGE_DIRECTLY`, `GET_CONSUMER_RUNNING_INFO`, and
/// transaction checks that name no recipient.
public record PeerPushes(ShardContext context, Forwarder forwarder, FeatureLevel level) {
    /// The name of the inter-node channel for transaction checks that are not addressed to a specific producer. It
    /// cannot collide with a shard name.
    static final String CHECKS_CHANNEL = "transaction checks";

    /// Forwards a push to the client's node, and passes the response to `then`; see `ClientRelay.send`.
    void send(PushToClient call, NodeId node, Consumer<Response> then) {
        var push = call.push();
        boolean isToolsRequest = push.code() == RequestCode.CONSUME_MESSAGE_DIRECTLY
                || push.code() == RequestCode.GET_CONSUMER_RUNNING_INFO;
        if (level.current() >= FeatureLevel.ACCOUNTS) {
            forward(new Push(RequestCode.PUSH_TO_CLIENT, push.isOneWay(), call.fields(), push.body()), node, then);
        } else if (push.code() == RequestCode.CHECK_TRANSACTION_STATE) {
            context.environment().network().send(node, CHECKS_CHANNEL, push.body(), MemorySegment.NULL);
            then.accept(Response.ok());
        } else {
            int needed = isToolsRequest ? FeatureLevel.SESSIONS : FeatureLevel.ACCOUNTS;
            level.rejection(needed, "requests to a client on another node")
                    .map(LevelTooLow::message)
                    .ifPresentOrElse(
                            why -> then.accept(Response.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, why)),
                            () -> forward(push, node, then));
        }
    }

    private void forward(Push request, NodeId node, Consumer<Response> then) {
        boolean isOneWay = request.isOneWay();
        var config = context.config();
        var catcher =
                new InternalConnection(config.own().broker(), config.settings().protocol(), answer -> {
                    if (!isOneWay)
                        context.lane()
                                .post(() ->
                                        then.accept(answer.map(Response::of).orElseGet(() -> timeoutResponse(node))));
                });
        new RequestFrames(context.environment())
                .read(frameOf(request), catcher)
                .ifPresent(arrived -> forwarder.sendToMember(arrived, context.number(), node));
        if (isOneWay) then.accept(Response.ok());
    }

    private static Frame frameOf(Push request) {
        return new Frame(
                HeaderEncoding.ROCKETMQ,
                request.code(),
                Language.JAVA,
                FrameCodec.VERSION,
                0,
                request.isOneWay() ? Frame.ONE_WAY : 0,
                null,
                request.fields(),
                request.body());
    }

    private static Response timeoutResponse(NodeId node) {
        return Response.reject(
                ResponseCode.CONSUME_MSG_TIMEOUT,
                "the client, or its node " + node + ", did not respond in time; the request may still be carried out");
    }
}
