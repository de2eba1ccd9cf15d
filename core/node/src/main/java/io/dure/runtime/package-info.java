/**
 * Runs the protocol cores: owns threads, timers, files and the streams between nodes, and executes
 * the effects that the cores return.
 *
 * <p>The entry point is {@link io.dure.runtime.Node}, a single node without sockets or threads. It
 * is given event loops ({@link io.dure.runtime.loop.Loop}), a channel to its peers ({@link
 * io.dure.runtime.peer.Outbox}) and a flush queue ({@link io.dure.runtime.loop.FlushQueue}). In
 * production these are {@link io.dure.runtime.loop.EventLoop}s, the connections of {@code net} and
 * a {@link io.dure.runtime.loop.Flusher}; the simulator implements all of them on one thread with
 * virtual time.
 */
@NullMarked
package io.dure.runtime;

import org.jspecify.annotations.NullMarked;
