/** The changes of passwords that the command line requests and the controller decides. */
@NullMarked
package io.dure.metadata.password;

import org.jspecify.annotations.NullMarked;
