/**
 * The controller's routine work on the objects of a backup: it deletes expired ones, merges small
 * ones, and finds missing ones.
 */
@NullMarked
package io.dure.backup.sweep;

import org.jspecify.annotations.NullMarked;
