// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

/// The rejection of an operator's confirmation: the other members have agreed on a time that this node's wall clock
/// does not show. `message` says how they differ.
public record ClockDisagreement(String message) {}
