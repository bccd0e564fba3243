// SPDX-License-Identifier: Apache-2.0
/// Deletion of topics and consumer groups with all their state: `CatalogDeletions` in the first shard,
/// `DeletedStateCleaner` in the others. `PagedList` lists topics and groups page by page, and `ListResponses`
/// encodes long lists in steps. Imports no handler; the handlers import this package.
@NullMarked
package io.trijet.controller.catalog;

import org.jspecify.annotations.NullMarked;
