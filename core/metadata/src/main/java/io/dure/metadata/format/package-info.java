/** The stored form of metadata records and snapshots. */
@NullMarked
package io.dure.metadata.format;

import org.jspecify.annotations.NullMarked;
