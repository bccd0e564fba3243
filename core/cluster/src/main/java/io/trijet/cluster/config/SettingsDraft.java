// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.protocol.Limits;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.detector.DetectorConfig;
import io.trijet.replication.site.SiteSettings;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.index.IndexConfig;

/// A mutable copy of a node's settings, in which `Settings.with` replaces a part.
final class SettingsDraft {
    private final StorageConfig storage;
    IndexConfig index;
    Retention.Limits retention;
    ReplicationConfig replication;
    DetectorConfig detector;
    Limits protocol;
    BrokerLimits limits;
    AutoCreation creation;
    private final AdmissionDelays admission;
    TransactionLimits transactions;
    DelayLimits delays;
    AccessSettings access;
    NameServerSettings nameServer;
    SiteSettings site;

    SettingsDraft(NodeConfig.Settings from) {
        storage = from.storage();
        index = from.index();
        retention = from.retention();
        replication = from.replication();
        detector = from.detector();
        protocol = from.protocol();
        limits = from.limits();
        creation = from.creation();
        admission = from.admission();
        transactions = from.transactions();
        delays = from.delays();
        access = from.access();
        nameServer = from.nameServer();
        site = from.site();
    }

    NodeConfig.Settings settings() {
        return new NodeConfig.Settings(
                storage,
                index,
                retention,
                replication,
                detector,
                protocol,
                limits,
                creation,
                admission,
                transactions,
                delays,
                access,
                nameServer,
                site);
    }
}
