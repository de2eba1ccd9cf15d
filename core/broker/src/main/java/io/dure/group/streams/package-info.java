/**
 * Streams groups (KIP-1071), whose coordinator assigns the tasks of a Kafka Streams application. A
 * member is a stream thread, a process is an instance of the application, and a task is one
 * partition of a subtopology.
 *
 * <p>Epochs, deadlines and reconciliation are those of {@link io.dure.group.member}. This package
 * adds the topology ({@link io.dure.group.streams.TopologyLayout}), the assignor ({@link
 * io.dure.group.streams.TaskAssignor}) and the roles of a task. A task is active in at most one
 * member, and is in at most one member of each process.
 */
@NullMarked
package io.dure.group.streams;

import org.jspecify.annotations.NullMarked;
