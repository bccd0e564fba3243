// SPDX-License-Identifier: Apache-2.0
package io.trijet.fuzz.input;

import java.util.List;

/// A decoder of external input, with the properties that must hold for any input.
///
/// An attack catches the exceptions that the decoder declares; any other exception is a finding. The result
/// depends only on the input.
public interface FuzzTarget {
    /// Decodes the input, and throws if a property is violated.
    void attack(byte[] input) throws Exception;

    /// Returns well-formed inputs from which the fuzzer starts.
    List<byte[]> seeds() throws Exception;
}
