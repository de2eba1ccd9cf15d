/** Restores a cluster or a topic from a restore point. */
@NullMarked
package io.dure.backup.restore;

import org.jspecify.annotations.NullMarked;
