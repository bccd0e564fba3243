// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

/// The format of log lines.
public enum LogFormat {
    TEXT,
    JSON
}
