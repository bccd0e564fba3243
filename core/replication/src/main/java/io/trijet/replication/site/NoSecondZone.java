// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

/// The rejection of messages while `ack-zones = 2` holds, and no replica outside `ownZone` is reachable.
public record NoSecondZone(String ownZone) {
    public String message() {
        return "ack-zones = 2, but no replica outside zone " + ownZone
                + " is reachable: bring one back. 'trijet zone relax' continues without it, but new messages are"
                + " then lost if this zone fails, or if the other zone has continued after a forced recovery";
    }
}
