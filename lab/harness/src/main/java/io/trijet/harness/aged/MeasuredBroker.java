// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.environment.Address;
import io.trijet.harness.disk.CacheEviction;
import io.trijet.harness.machine.ProcessUsage;
import io.trijet.harness.peer.RocketMqCluster;
import io.trijet.harness.peer.RocketMqPlan;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.util.List;

/// One broker name of Trijet or RocketMQ, as the measurements see it.
interface MeasuredBroker {
    String brokerName();

    /// Returns the addresses for clients, the leader's first.
    List<Address> addresses() throws Failure, InterruptedException;

    List<Long> pids();

    /// Returns the leader's term, which grows with each election.
    long term() throws Failure, InterruptedException;

    /// Evicts old messages and their indexes from the page cache.
    void evict() throws Failure, IOException, InterruptedException;

    /// Returns the bytes that the running processes have read from the disk.
    default long diskReadBytes() throws IOException {
        long bytes = 0;
        for (long pid : pids()) bytes += ProcessUsage.diskReadBytes(pid);
        return bytes;
    }

    /// A RocketMQ broker without replicas.
    record RocketMq(RocketMqCluster cluster) implements MeasuredBroker {
        @Override
        public String brokerName() {
            return RocketMqPlan.BROKER_NAME;
        }

        @Override
        public List<Address> addresses() {
            return List.of(Address.parse(
                    cluster.plan().address(cluster.plan().brokers().getFirst())));
        }

        @Override
        public List<Long> pids() {
            return List.copyOf(cluster.brokers().values());
        }

        @Override
        public long term() {
            return 0;
        }

        @Override
        public void evict() throws IOException, InterruptedException {
            CacheEviction.evict(
                    cluster.directory(), file -> isOld("/" + cluster.directory().relativize(file)), pids());
        }

        private static boolean isOld(String file) {
            return file.contains("/commitlog/") || file.contains("/consumequeue/" + AgedTraffic.SPARSE);
        }
    }
}
