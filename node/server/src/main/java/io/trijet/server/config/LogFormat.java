// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.config;

/// How log lines are written.
public enum LogFormat {
    TEXT,
    JSON
}
