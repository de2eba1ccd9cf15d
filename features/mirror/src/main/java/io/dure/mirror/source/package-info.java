/** Typed queries to the source cluster of a mirror, which may run Apache Kafka 2.8 or later. */
@NullMarked
package io.dure.mirror.source;

import org.jspecify.annotations.NullMarked;
