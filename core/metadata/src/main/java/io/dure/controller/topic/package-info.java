/**
 * Commands that create, delete and reassign topics and partitions, and the placement of new
 * replicas.
 */
@NullMarked
package io.dure.controller.topic;

import org.jspecify.annotations.NullMarked;
