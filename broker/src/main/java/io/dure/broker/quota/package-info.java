/** Client quotas: what clients have used lately, and how long they have to wait for more. */
@NullMarked
package io.dure.broker.quota;

import org.jspecify.annotations.NullMarked;
