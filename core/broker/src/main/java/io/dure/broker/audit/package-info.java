/** Records in the audit log which client deleted, reset, reconfigured or granted what. */
@NullMarked
package io.dure.broker.audit;

import org.jspecify.annotations.NullMarked;
