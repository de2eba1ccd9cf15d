/**
 * The message forms of the previous release, for rolling upgrades and for its clients. No other
 * package imports this one; its classes are found through {@code META-INF/services}. Deleting it
 * with those files removes that support and nothing else. Stored formats are not here, because they
 * are read permanently.
 */
@NullMarked
package io.dure.compat;

import org.jspecify.annotations.NullMarked;
