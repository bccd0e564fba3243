// SPDX-License-Identifier: Apache-2.0
/// Official version 5 (gRPC) clients, for loads and workloads. Start with `GrpcAccess`.
@NullMarked
package io.trijet.harness.grpc;

import org.jspecify.annotations.NullMarked;
