// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import java.util.List;

/// The last remoting client of RocketMQ 4, which behaves differently from the pinned one when a connection ends.
public enum OldClient implements MavenDownload {
    JARS;

    @Override
    public String word() {
        return "rocketmq-client";
    }

    @Override
    public String title() {
        return "the Apache RocketMQ client " + version();
    }

    @Override
    public String version() {
        return "4.9.8";
    }

    @Override
    public int megabytes() {
        return 12;
    }

    @Override
    public List<String> neededJars() {
        return List.of("rocketmq-client-" + version() + ".jar", "rocketmq-acl-" + version() + ".jar");
    }
}
