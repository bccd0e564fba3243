// SPDX-License-Identifier: Apache-2.0
/// Official clients of version 5, which speak gRPC, for loads and workloads. Start with `GrpcAccess`.
@NullMarked
package io.trijet.harness.grpc;

import org.jspecify.annotations.NullMarked;
