// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.config;

import io.trijet.protocol.Limits;
import io.trijet.replication.ReplicationConfig;
import io.trijet.replication.detector.DetectorConfig;
import io.trijet.replication.site.SiteSettings;
import io.trijet.shard.timer.DelayLimits;
import io.trijet.storage.Retention;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.index.IndexConfig;

/// A copy of a node's settings with one part replaced.
final class SettingsDraft {
    private final StorageConfig storage;
    private IndexConfig index;
    private Retention.Limits retention;
    private ReplicationConfig replication;
    private DetectorConfig detector;
    private Limits protocol;
    private BrokerLimits limits;
    private AutoCreation creation;
    private final AdmissionDelays admission;
    private TransactionLimits transactions;
    private DelayLimits delays;
    private AccessSettings access;
    private NameServerSettings nameServer;
    private SiteSettings site;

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

    SettingsDraft index(IndexConfig other) {
        index = other;
        return this;
    }

    SettingsDraft retention(Retention.Limits other) {
        retention = other;
        return this;
    }

    SettingsDraft replication(ReplicationConfig other) {
        replication = other;
        return this;
    }

    SettingsDraft detector(DetectorConfig other) {
        detector = other;
        return this;
    }

    SettingsDraft protocol(Limits other) {
        protocol = other;
        return this;
    }

    SettingsDraft limits(BrokerLimits other) {
        limits = other;
        return this;
    }

    SettingsDraft creation(AutoCreation other) {
        creation = other;
        return this;
    }

    SettingsDraft transactions(TransactionLimits other) {
        transactions = other;
        return this;
    }

    SettingsDraft delays(DelayLimits other) {
        delays = other;
        return this;
    }

    SettingsDraft access(AccessSettings other) {
        access = other;
        return this;
    }

    SettingsDraft nameServer(NameServerSettings other) {
        nameServer = other;
        return this;
    }

    SettingsDraft site(SiteSettings other) {
        site = other;
        return this;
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
