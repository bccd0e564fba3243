// SPDX-License-Identifier: Apache-2.0
/// Deletion of topics and consumer groups, with all that is kept of them: `CatalogDeletions` in the first shard,
/// `DeletedStateCleaner` in the others; and their lists, read page by page: `PagedList`. Imports no handler; those of
/// topics and groups import it.
@NullMarked
package io.trijet.broker.catalog;

import org.jspecify.annotations.NullMarked;
