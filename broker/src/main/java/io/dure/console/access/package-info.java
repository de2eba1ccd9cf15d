/** The permissions and quotas of a console user, and the commands that grant a denied operation. */
@NullMarked
package io.dure.console.access;

import org.jspecify.annotations.NullMarked;
