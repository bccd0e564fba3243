// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

import io.trijet.fuzz.input.FuzzTarget;
import io.trijet.fuzz.input.RequestInputs;
import io.trijet.protocol.access.Resource;
import io.trijet.protocol.message.BatchBody;
import io.trijet.protocol.message.MalformedMessageException;
import java.util.List;

/// Fuzzes the fields and bodies of requests with a valid header: their parsing and their authorization.
public final class RequestAttack implements FuzzTarget {
    private static final Resource CLUSTER = Resource.ofCluster("trijet");
    private static final RequestSignature SIGNATURE = new RequestSignature("nobody knows this");

    @Override
    public void attack(byte[] input) {
        decode(RequestInputs.read(input));
    }

    static void decode(Frame frame) {
        try {
            var command = Command.of(frame.code());
            if (command.isEmpty()) return;
            var request = command.get().read(frame);
            if (request instanceof Request.Send send && send.isBatch())
                BatchBody.split(send.body(), Limits.DEFAULT.batchMessages());
            command.get().needs(request, CLUSTER);
            if (SIGNATURE.matches(frame)) throw new AssertionError("a stranger's signature: " + frame);
            if (request.toString().isEmpty()) throw new AssertionError("a request has an empty toString");
        } catch (InvalidRequestException | MalformedMessageException e) {
            if (e.getMessage() == null) throw new AssertionError("rejected without a message", e);
        }
    }

    @Override
    public List<byte[]> seeds() {
        return RequestInputs.wellFormed().stream().map(RequestInputs::write).toList();
    }
}
