// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// Encoding of a frame's header, given in the top byte of its length field (RocketMQ: `SerializeType`).
public enum HeaderEncoding {
    JSON(0),
    ROCKETMQ(1);

    private final int wireCode;

    HeaderEncoding(int wireCode) {
        this.wireCode = wireCode;
    }

    int wireCode() {
        return wireCode;
    }
}
