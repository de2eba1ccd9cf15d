/**
 * The table of operations. It declares the permission, the effect and the audit entries of every
 * Kafka API and admin request, and enforces them.
 */
@NullMarked
package io.dure.broker.operation;

import org.jspecify.annotations.NullMarked;
