/**
 * Diagnoses cluster problems and suggests remedies. The checks are pure functions of the
 * observations at one point in time. The console observes from inside a broker, and {@code ./dure
 * doctor} observes as a client. Start reading at {@link io.dure.doctor.Checkup}.
 */
@NullMarked
package io.dure.doctor;

import org.jspecify.annotations.NullMarked;
