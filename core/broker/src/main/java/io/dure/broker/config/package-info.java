/** The APIs for topic, broker, group and client metrics settings, and for feature levels. */
@NullMarked
package io.dure.broker.config;

import org.jspecify.annotations.NullMarked;
