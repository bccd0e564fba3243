// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Address;
import java.util.List;

/// One of the two clusters of a mirror.
public record MirrorSite(List<Address> nameServers, MirrorLink link) {
    public MirrorSite {
        nameServers = List.copyOf(nameServers);
    }
}
