/**
 * Diagnoses cluster problems and suggests remedies. The checks are pure functions of the
 * observations at one point in time. A broker observes the cluster for both the console and {@code
 * ./dure doctor}, and each of them adds its own view of the addresses. Start reading at {@link
 * io.dure.doctor.Checkup}.
 */
@NullMarked
package io.dure.doctor;

import org.jspecify.annotations.NullMarked;
