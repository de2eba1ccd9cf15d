/** Client quotas: tracks the recent usage of clients and computes their throttle times. */
@NullMarked
package io.dure.broker.quota;

import org.jspecify.annotations.NullMarked;
