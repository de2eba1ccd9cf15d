/**
 * The requests of share groups: membership, fetches and sessions, offsets, reports and redrives.
 */
@NullMarked
package io.dure.share.api;

import org.jspecify.annotations.NullMarked;
