/**
 * Types that every package uses: ids, {@link io.dure.base.Check}, an immutable sorted map, and the
 * interfaces to time, random numbers and disk. Depends on no other package.
 */
@NullMarked
package io.dure.base;

import org.jspecify.annotations.NullMarked;
