/**
 * Keeps a planned change of leader out of the records of producers without idempotence. The former
 * leader forwards their batches, and the new one lets no batch overtake them.
 */
@NullMarked
package io.dure.runtime.partition.forward;

import org.jspecify.annotations.NullMarked;
