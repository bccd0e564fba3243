// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.MemoryAccount;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.util.Optional;

/// The capacity of a queue whose requests may wait as long as the share of `account` has room. They keep the charge
/// that they have.
public record AccountRoom(MemoryAccount account) implements WaitQueue.Capacity {
    @Override
    public Optional<Response> acquire(Exchange exchange, int countOfConnection) {
        if (account.hasRoom(RequestMemory.headBytes(exchange.request()))) return Optional.empty();
        return Optional.of(Response.reject(ResponseCode.SYSTEM_BUSY, account.reject()));
    }

    @Override
    public void release(Exchange exchange) {}
}
