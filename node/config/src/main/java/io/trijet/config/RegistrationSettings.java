// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.api.remoting.CallerIdentity;
import io.trijet.environment.Address;
import java.util.List;

/// The name servers of other clusters with which this cluster registers its shards, and the identity that it uses.
public record RegistrationSettings(List<Address> nameServers, CallerIdentity identity) {
    public static final RegistrationSettings NONE = new RegistrationSettings(List.of(), CallerIdentity.ANONYMOUS);

    public RegistrationSettings {
        nameServers = List.copyOf(nameServers);
    }
}
