/**
 * Runs the protocol cores: owns threads, timers, files and the streams between nodes, and executes
 * the effects that the cores return.
 *
 * <p>Start reading at {@link io.dure.runtime.Node}: one node without sockets and without threads of
 * its own. It gets event loops ({@link io.dure.runtime.loop.Loop}), a way to send to its peers
 * ({@link io.dure.runtime.peer.Outbox}) and a queue for flushes ({@link
 * io.dure.runtime.loop.FlushQueue}). In production these are {@link
 * io.dure.runtime.loop.EventLoop}s, the connections of {@code net} and a {@link
 * io.dure.runtime.loop.Flusher}; in the simulator one thread with virtual time plays all of them.
 */
@NullMarked
package io.dure.runtime;

import org.jspecify.annotations.NullMarked;
