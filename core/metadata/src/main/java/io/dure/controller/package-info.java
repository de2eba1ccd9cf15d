/**
 * The controller, which decides which brokers are live, which topics exist, where their replicas
 * are placed and which broker leads each partition.
 *
 * <p>{@link io.dure.controller.Controller} is the entry point: {@code step(event)} returns effects,
 * to be run in order. It decides on a speculative {@link io.dure.metadata.ClusterImage}, to which
 * every record it appends is applied immediately; the host delays replies until everything appended
 * before them is committed. Nothing in this package reads a clock, generates a random number or
 * blocks.
 */
@NullMarked
package io.dure.controller;

import org.jspecify.annotations.NullMarked;
