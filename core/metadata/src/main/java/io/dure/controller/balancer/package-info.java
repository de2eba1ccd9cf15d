/** Collects the brokers' loads and executes the plans of {@code io.dure.balance}. */
@NullMarked
package io.dure.controller.balancer;

import org.jspecify.annotations.NullMarked;
