// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.trijet.grpc.wire.Code;

/// Refuses calls before anybody looks at what they want: whatever is called, the answer has a status.
final class RefusedCalls {
    private RefusedCalls() {}

    static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, Code code, String why) {
        var marshaller = call.getMethodDescriptor().getResponseMarshaller();
        if (marshaller instanceof MethodDescriptor.PrototypeMarshaller<A> known
                && known.getMessagePrototype() instanceof Message prototype) {
            var answer = prototype.newBuilderForType();
            var status = prototype.getDescriptorForType().findFieldByName("status");
            answer.setField(status, Replies.status(code, why));
            call.sendHeaders(new Metadata());
            call.sendMessage(call.getMethodDescriptor()
                    .parseResponse(answer.build().toByteString().newInput()));
        }
        call.close(Status.OK, new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
