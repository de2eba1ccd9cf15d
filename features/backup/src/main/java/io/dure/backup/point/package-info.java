/** The part of a backup that runs on the controller: it takes restore points and expires them. */
@NullMarked
package io.dure.backup.point;

import org.jspecify.annotations.NullMarked;
