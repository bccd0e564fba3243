// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol;

/// Signature of a version 5 client (RocketMQ: `DefaultAuthenticationContextBuilder`): a text,
/// which is the time of the call, and its HMAC-SHA1 with the user's secret in hexadecimal.
public record SignedText(String user, String text, String signature) {}
