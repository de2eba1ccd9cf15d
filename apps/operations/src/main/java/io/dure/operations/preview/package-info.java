/**
 * Determines the consequences of changes before they are made. It applies them to a copy of the
 * metadata, asks the broker's own rules about both images, and measures what is at stake.
 */
@NullMarked
package io.dure.operations.preview;

import org.jspecify.annotations.NullMarked;
