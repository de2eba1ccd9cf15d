/**
 * Types that every package uses: IDs, {@link io.dure.base.Check}, an immutable sorted map, and the
 * interfaces for time, random numbers and disk access. Depends on no other package.
 */
@NullMarked
package io.dure.base;

import org.jspecify.annotations.NullMarked;
