/** Settings of topics, brokers, groups and client metrics, and the levels of features. */
@NullMarked
package io.dure.broker.config;

import org.jspecify.annotations.NullMarked;
