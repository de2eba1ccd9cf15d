/**
 * Finds problems of a cluster, and says what to do about them. The checks are pure functions of
 * what was observed at one moment. The console observes from inside a node, {@code ./dure doctor}
 * as a client. Start reading at {@link io.dure.doctor.Checkup}.
 */
@NullMarked
package io.dure.doctor;

import org.jspecify.annotations.NullMarked;
