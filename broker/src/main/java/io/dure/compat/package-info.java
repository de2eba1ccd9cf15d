/**
 * The message formats of release e4e672d3, for rolling upgrades and for that release's clients. No
 * other package imports this package; its classes are loaded through {@code META-INF/services}.
 * Deleting it together with those files removes that support and nothing else. On-disk formats are
 * not here, because they must remain readable permanently.
 */
@NullMarked
package io.dure.compat;

import org.jspecify.annotations.NullMarked;
