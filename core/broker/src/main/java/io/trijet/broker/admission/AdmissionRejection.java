// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admission;

/// Why a node accepts no clients.
public sealed interface AdmissionRejection {
    String message();

    /// The node itself cannot keep up, or is leaving.
    record LocalProblem(String message) implements AdmissionRejection {}

    /// The node reaches no majority. `others` describes the members that are not alive.
    record NoMajority(int alive, int members, String others) implements AdmissionRejection {
        @Override
        public String message() {
            return "no majority: " + alive + " of " + members + " nodes are alive, " + others;
        }
    }
}
