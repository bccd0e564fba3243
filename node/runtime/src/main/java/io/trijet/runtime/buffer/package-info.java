// SPDX-License-Identifier: Apache-2.0
/// The memory of sockets: the pool of their buffers (`BufferPool`), and what client connections hold of the memory
/// budget (`ClientPortMemory`, `ConnectionMemory`).
@NullMarked
package io.trijet.runtime.buffer;

import org.jspecify.annotations.NullMarked;
