/** The state of a log's idempotent and transactional producers, and its snapshots. */
@NullMarked
package io.dure.log.producer;

import org.jspecify.annotations.NullMarked;
