/** What a console user may see and read, and the commands that grant a denied operation. */
@NullMarked
package io.dure.console.access;

import org.jspecify.annotations.NullMarked;
