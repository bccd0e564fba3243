// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

/// How log lines are written.
public enum LogFormat {
    TEXT,
    JSON
}
