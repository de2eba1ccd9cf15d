/** The controller's decisions about mirrors, their topics and their partitions. */
@NullMarked
package io.dure.controller.mirror;

import org.jspecify.annotations.NullMarked;
