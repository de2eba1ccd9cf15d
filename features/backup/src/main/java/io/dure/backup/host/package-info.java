/** The services that the components of the backup share on one broker. */
@NullMarked
package io.dure.backup.host;

import org.jspecify.annotations.NullMarked;
