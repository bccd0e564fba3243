// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// The signature of a version 5 client (RocketMQ: `DefaultAuthenticationContextBuilder`): the signed text, which is the
/// time of the call, and its HMAC-SHA1 with the user's secret, in hexadecimal.
public record SignedText(String user, String text, String signature) {}
