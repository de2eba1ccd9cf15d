/** The values that describe mirrors and queues in metadata, requests, commands and views. */
@NullMarked
package io.dure.model;

import org.jspecify.annotations.NullMarked;
