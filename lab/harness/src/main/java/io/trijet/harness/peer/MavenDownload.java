// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import java.util.List;

/// A set of jars that `PeerJars` can fetch. Maven reads their coordinates from the resource `WORD-pom.xml`.
public interface MavenDownload {
    String word();

    /// Returns the display name, with the version.
    String title();

    String version();

    /// Returns the approximate download size when Maven has nothing cached.
    int megabytes();

    /// Returns the names of the jars that must be present.
    List<String> neededJars();
}
