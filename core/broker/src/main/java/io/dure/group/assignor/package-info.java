/** The server-side assignors of consumer groups. */
@NullMarked
package io.dure.group.assignor;

import org.jspecify.annotations.NullMarked;
