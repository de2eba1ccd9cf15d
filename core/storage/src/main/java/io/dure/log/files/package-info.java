/** The means by which a log leaves slow work on its files to other threads. */
@NullMarked
package io.dure.log.files;

import org.jspecify.annotations.NullMarked;
