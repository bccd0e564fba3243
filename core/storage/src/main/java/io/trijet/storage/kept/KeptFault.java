// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.io.IOException;

/// The reason why a kept file that was read from end to end is not intact.
record KeptFault(String message) {
    static final KeptFault FRAME = new KeptFault("one of its frames is damaged");
    static final KeptFault CHECKSUM = new KeptFault("its checksum does not match");

    static KeptFault unreadable(long offset, IOException why) {
        return new KeptFault("it cannot be read at offset " + offset + ": " + why.getMessage());
    }
}
