// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.util.List;

/// The terms that begin at `from` or later. They replace what the stored history has for that part.
record RecentTerms(long from, List<TermStart> starts) {}
