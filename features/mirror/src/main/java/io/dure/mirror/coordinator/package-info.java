/**
 * The coordinator of mirrors, which runs on the active controller. It copies topics, settings,
 * group offsets and ACLs, and completes promotions and failovers.
 */
@NullMarked
package io.dure.mirror.coordinator;

import org.jspecify.annotations.NullMarked;
